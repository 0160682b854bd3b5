//go:build !race && !settlerace

package settletest

const raceFolder = "bin" // there is no other program

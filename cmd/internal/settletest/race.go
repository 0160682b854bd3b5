//go:build race || settlerace

package settletest

const raceFolder = "race"

// Package model defines the data types of settle (manifest, resource, plan, result,
// report, journal record) and the pure functions over them. It does no IO: it
// uses no files, processes, clock or log. Packages above it pass functions that
// read or change the machine.
package model

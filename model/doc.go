// Package model defines the data types of settle (manifest, resource, plan, result,
// report, journal record) and the functions over them. It does no IO: it uses no
// files, processes or log, and never reads the time. Only Sleep waits; it is here
// because the engine needs it, and imports nothing outside model. Packages above
// model pass functions that read or change the machine.
package model

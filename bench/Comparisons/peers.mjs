// One library as a process: reads a question a line, {"do": "load", ...}, and answers each with a line that begins with "> ".
import { createInterface } from 'node:readline'

const library = await import(`./${process.argv[2]}.mjs`)
for await (const line of createInterface({ input: process.stdin })) {
  const question = JSON.parse(line)
  try {
    console.log(`> ${JSON.stringify(await library[question.do](question) ?? {})}`)
  } catch (error) {
    console.log(`> ${JSON.stringify({ error: `${error?.stack ?? error}` })}`)
  }
}
process.exit(0)

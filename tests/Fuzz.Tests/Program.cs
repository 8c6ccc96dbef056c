using System.Globalization;
using Hhs.Fuzz.Tests.Generator;
using Xunit.Runner.InProc.SystemConsole;

// The generator starts this program as its child process. Its commands are the same as in bench.
return args switch
{
    ["generate", var count, var first] => SeedRunner.Run(Console.Out, Number(count), Number(first)),
    ["generate-node", var count, var first] => SeedRunner.RunHere(Console.Out, Number(count), Number(first)),
    ["generate-one", var seed] => SeedRunner.Show(Console.Out, Number(seed)),
    _ => await ConsoleRunner.Run(args),
};

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Spectre.Console;

namespace Hhs.Node;

/// <summary>Prints the steps and progress of a running demo, and with <c>--verbose</c> its commands. It prints nothing with <c>--json</c>.</summary>
internal sealed partial class DemoScreen(Report report, bool isVerbose)
{
    private readonly Dictionary<string, int> _echoedInStep = [];

    public bool IsVerbose => isVerbose;

    public Stopwatch Clock { get; } = Stopwatch.StartNew();

    /// <summary>Prints a sentence that announces a step or its outcome, with the elapsed time.</summary>
    public void Announce(string sentence)
    {
        lock (_echoedInStep) _echoedInStep.Clear();
        Write($"{Seconds(Clock.Elapsed),8}  {sentence}");
    }

    /// <summary>
    /// Echoes a command, with long ids and keys shortened. A step can run thousands of commands, so only the first few of each kind are shown.
    /// </summary>
    public void EchoCommand(string node, string line)
    {
        if (report.Json || !isVerbose) return;
        string kind = string.Join(' ', line.Split(' ').Take(2));
        lock (_echoedInStep)
        {
            int count = _echoedInStep[kind] = _echoedInStep.GetValueOrDefault(kind) + 1;
            if (count <= EchoesPerKindMax) Write($"{Indent}{node}$ {LongId().Replace(line, "$1...")}");
            if (count == EchoesPerKindMax + 1) Write($"{Indent}(more of '{kind}' in this step, not shown)");
        }
    }

    /// <summary>Shows progress until a task ends. A terminal gets a live table. Other outputs get a periodic line, and only with <c>--verbose</c>.</summary>
    public async Task ShowUntilAsync(Task done, string[] columns, Func<IEnumerable<string[]>> rows, int lineEverySeconds)
    {
        string last = "";
        if (report.Terminal) await AnsiConsole.Live(Table()).AutoClear(true).StartAsync(live => RepeatAsync(100, () => live.UpdateTarget(Table())));
        else if (isVerbose && !report.Json) await RepeatAsync(1000 * lineEverySeconds, WriteIfNew);
        await done;

        Table Table() => Report.Framed(columns, [.. rows()]).Caption(Seconds(Clock.Elapsed));

        void WriteIfNew()
        {
            string line = string.Join("; ", rows().Select(FormatRow));
            if (line != last) Write(Indent + line);
            last = line;
        }

        string FormatRow(string[] row) => $"{row[0]}: {string.Join(", ", columns.Zip(row, (column, cell) => $"{column} {cell}").Skip(1))}";

        async Task RepeatAsync(int everyMs, Action show)
        {
            while (await Task.WhenAny(done, Task.Delay(everyMs)) != done) show();
        }
    }

    public static string Seconds(TimeSpan time) => Seconds(time.TotalSeconds);

    public static string Seconds(double seconds) => seconds.ToString("0.00 s", CultureInfo.InvariantCulture);

    public static string Number(double number) => number.ToString("#,0.#", CultureInfo.InvariantCulture);

    public static string Bytes(long bytes) => bytes < 1 << 20 ? $"{Number(bytes / 1024.0)} KiB" : $"{Number(bytes / 1048576.0)} MiB";

    // In a terminal, write through AnsiConsole, because plain console output would garble the progress table that it keeps redrawing.
    private void Write(string line)
    {
        if (report.Terminal) AnsiConsole.WriteLine(line);
        else if (!report.Json) Console.Out.WriteLine(line);
    }

    [GeneratedRegex("([A-Za-z0-9+/_-]{8})[A-Za-z0-9+/_=-]{32,}")]
    private static partial Regex LongId();

    private const string Indent = "            ";
    private const int EchoesPerKindMax = 5;
}

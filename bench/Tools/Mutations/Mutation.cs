namespace Hhs.Bench.Mutations;

/// <summary>Deliberate fault in a source file, by which the tests are tested.</summary>
/// <param name="Name">What is wrong, in a few words joined by dashes.</param>
/// <param name="Checker">The checker that should notice.</param>
/// <param name="Step">What brings it to light: roles, faults and types of the hostile world; null where anything does.</param>
/// <param name="File">The file, from the root of the repository.</param>
/// <param name="Old">Text that is in it once: a statement, or a whole expression.</param>
/// <param name="New">What stands there instead.</param>
internal sealed record Mutation(string Name, string Checker, string? Step, string File, string Old, string New)
{
    /// <summary>The file and text of the class that switches one fault on. It is in the lowest project, so that all others see it.</summary>
    public static KeyValuePair<string, string> Switch => new("src/Model/Fault.cs", """
        namespace Hhs.Model;
        public static class Fault
        {
            public static string? On = System.Environment.GetEnvironmentVariable("HHS_FAULT");
            public static bool IsReached;
            public static bool IsOn(string name) => name == On && (IsReached = true);
        }
        """);

    /// <summary>Reads the table: four lines a fault, with a line of its own between two; <c>#</c> begins a comment.</summary>
    public static IReadOnlyList<Mutation> Read(string table) =>
        [.. table.Split('\n').Select(line => line.TrimEnd()).Where(line => line.Length > 0 && line[0] != '#').Chunk(4).Select(Of)];

    /// <summary>Reads the table of situations that are counted: a line each.</summary>
    public static IEnumerable<(string Name, string File, string Statement)> Situations(string table) =>
        table.Split('\n').Where(line => line.Length > 0 && line[0] != '#').Select(line => line.Split(": ", 3)).Select(parts => (parts[0], parts[1], parts[2]));

    /// <summary>The file's text with the fault in it, where <c>Fault.IsOn</c> says so.</summary>
    /// <exception cref="InvalidDataException">The old text is not there exactly once, or is only a part of an expression.</exception>
    public string Apply(string text)
    {
        int at = text.IndexOf(Old, StringComparison.Ordinal);
        if (at < 0 || text.IndexOf(Old, at + 1, StringComparison.Ordinal) >= 0)
            throw new InvalidDataException($"{Name}: {File} has {(at < 0 ? "no" : "more than one")} '{Old}'");
        bool isFragment = text[at - 1] == '.' || Old[0] is '.' or '?' or '=' || Old[^1] is '|' or '&';
        if (isFragment) throw new InvalidDataException($"{Name}: '{Old}' is no whole expression, so the fault would not compile");
        string isOn = $"global::Hhs.Model.Fault.IsOn(\"{Name}\")";
        string either = Old[^1] == ';' ? $"{{ if ({isOn}) {{ {New} }} else {{ {Old} }} }}" : $"({isOn} ? ({New}) : ({Old}))";
        return $"{text[..at]}{either}{text[(at + Old.Length)..]}";
    }

    private static Mutation Of(string[] lines) => lines is [var head, var file, ['-', ' ', .. var old], ['+', .. var now]]
        && head.Split([": ", " by "], StringSplitOptions.None) is [var name, var checker, .. var step]
        ? new(name, checker, step.FirstOrDefault(), file, old, now.TrimStart()) : throw new InvalidDataException($"not a fault: {string.Join(" / ", lines)}");
}

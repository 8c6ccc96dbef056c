namespace Hhs.Bench.Mutations;

/// <summary>Runs tests with actors that are late now and then, as on a machine with too much to do: whatever relies on who is first fails.</summary>
internal static class LateScenario
{
    /// <summary>Tests a copy of the sources in which actors start late and pause before messages.</summary>
    /// <param name="project">The tests' project, without <c>.Tests</c>.</param>
    /// <param name="milliseconds">The longest pause.</param>
    /// <returns>The exit code of the tests.</returns>
    public static int Run(string project, int milliseconds)
    {
        var copy = new SourceCopy("late");
        string text = copy.Read(Actor);
        int at = text.IndexOf(Handle, StringComparison.Ordinal);
        if (at < 0) throw new InvalidDataException($"{Actor} has no '{Handle}'");
        string pauses = $$"""
            static HandlerActor() => ThreadPool.SetMinThreads(400, 400);   // those that pause keep nobody else waiting

            /// <summary>Starts late, every other time.</summary>
            protected HandlerActor() => Pause(2);

            private static void Pause(int oneIn)
            {
                if (Random.Shared.Next(oneIn) == 0) Thread.Sleep(Random.Shared.Next({{milliseconds}}));
            }


            """;
        copy.Restore([new(Actor, $"{text[..at]}{pauses}{Handle}\n    {{\n        Pause(15);{text[(at + Handle.Length + "\n    {".Length)..]}")]);
        string parent = project is "EntityFrameworkCore" or "Files" or "Sql" ? "extensions" : "tests";
        return copy.Test($"{parent}/{project}.Tests");
    }

    private const string Actor = "src/Actors/HandlerActor.cs";
    private const string Handle = "    private void Handle(object message, List<Func<object, bool>> handlers)";
}

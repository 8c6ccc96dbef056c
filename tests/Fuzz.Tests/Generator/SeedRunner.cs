namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Runs seeds in a child process with a small stack, because a stack overflow ends its process.</summary>
internal static class SeedRunner
{
    /// <summary>Prints each failing seed of a range, and returns the exit code.</summary>
    public static int Run(TextWriter output, int count, int first)
    {
        int failed = 0;
        foreach (var (seed, failure) in Failures(count, first))
        {
            output.WriteLine($"seed {seed}: {failure}");
            failed++;
        }
        output.WriteLine($"{failed} of the seeds {first} to {first + count - 1} failed");
        return Math.Min(failed, 1);
    }

    /// <summary>Yields the failing seeds of a range. After a crash, a new process continues with the next seed.</summary>
    /// <param name="count">The number of seeds.</param>
    /// <param name="first">The first seed.</param>
    /// <param name="fault">The planted fault to turn on, in a build of <c>bench mutants</c>.</param>
    public static IEnumerable<(int Seed, string Failure)> Failures(int count, int first, string? fault = null)
    {
        for (int seed = first; seed < first + count;)
        {
            using var child = new SeedProcess(first + count - seed, seed, fault);
            for (; seed < first + count && !child.HasFailed; seed++)
            {
                string result = child.ReadResult();
                if (result != Passed) yield return (seed, result);
            }
        }
    }

    /// <summary>The child's part: prints one line for each seed.</summary>
    public static int RunHere(TextWriter output, int count, int first)
    {
        foreach (int seed in Enumerable.Range(first, count))
        {
            if (RunOnSmallStack(() => output.WriteLine(new Trial(seed).Run()?.Message.ReplaceLineEndings(" ") ?? Passed))) continue;
            return SeedProcess.TooMuchWork;
        }
        return 0;
    }

    /// <summary>Runs one seed in this process, and prints its history. A failing history is shortened first.</summary>
    public static int Show(TextWriter output, int seed)
    {
        var trial = new Trial(seed);
        Violation? violation = null;
        if (!RunOnSmallStack(() => violation = trial.Run())) violation = new(Law.Work, "the seed does not end");
        else if (violation is { } found) RunOnSmallStack(() => violation = trial.Shorten(found));
        trial.Print(output);
        output.WriteLine(violation?.InnerException?.ToString() ?? violation?.Message ?? Passed);
        return violation is null ? 0 : 1;
    }

    // Returns false if the work has exceeded its limit. The thread cannot be stopped, so the process must then end.
    private static bool RunOnSmallStack(ThreadStart run)
    {
        long limit = GC.GetTotalAllocatedBytes() + WorkMax;
        var thread = new Thread(run, StackBytes) { IsBackground = true };
        thread.Start();
        while (!thread.Join(millisecondsTimeout: 200))
            if (GC.GetTotalAllocatedBytes() > limit) return false;
        return true;
    }

    private const long WorkMax = 6L << 30;
    private const int StackBytes = 192 << 10;
    private const string Passed = "all laws hold";
}

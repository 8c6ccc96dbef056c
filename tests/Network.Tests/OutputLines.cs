namespace Hhs.Network.Tests;

/// <summary>Waits for a line of a command's output.</summary>
internal static class OutputLines
{
    /// <summary>The next line of which something holds; null if the output ends before.</summary>
    /// <exception cref="TimeoutException">None has come within <see cref="Hang.Wait"/>, so the test ends and stops its commands.</exception>
    public static Task<string?> FirstLineAsync(this StreamReader output, Predicate<string> isIt) =>
        ReadAsync(output, isIt).WaitAsync(Hang.Wait, TestContext.Current.CancellationToken);

    private static async Task<string?> ReadAsync(StreamReader output, Predicate<string> isIt)
    {
        while (await output.ReadLineAsync(TestContext.Current.CancellationToken) is { } line) if (isIt(line)) return line;
        return null;
    }
}

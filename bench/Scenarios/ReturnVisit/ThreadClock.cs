using System.Globalization;

namespace Hhs.Bench.ReturnVisit;

/// <summary>The processor time of a process and its descendants on Linux. It reads each thread, because a process counts only in steps of 10 ms.</summary>
internal sealed class ThreadClock(int root)
{
    private readonly Dictionary<string, long> _nanoseconds = [];   // Threads that have ended stay.

    public double Milliseconds()
    {
        lock (_nanoseconds)
        {
            Read($"{root}");
            return _nanoseconds.Values.Sum() / 1e6;
        }
    }

    private void Read(string process) => IgnoreEnded(() =>
    {
        foreach (string thread in Directory.GetDirectories($"/proc/{process}/task")) IgnoreEnded(() => ReadThread(thread));
    });

    private void ReadThread(string thread)
    {
        _nanoseconds[thread] = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
        foreach (string child in File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries)) Read(child);
    }

    private static void IgnoreEnded(Action read)
    {
        try
        {
            read();
        }
        catch (IOException)
        {
            // It has just ended.
        }
    }
}

using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Hhs.Bench.Company;

/// <summary>Reads another process's processor time. On Linux, <see cref="Process.TotalProcessorTime"/> has steps of 10 ms, so it asks the kernel.</summary>
internal static partial class ProcessorClock
{
    public static TimeSpan Read(Process process)
    {
        if (OperatingSystem.IsLinux() && GetClock(process.Id, out int clock) == 0 && GetTime(clock, out var time) == 0)
            return TimeSpan.FromSeconds(time.Seconds) + TimeSpan.FromTicks(time.Nanoseconds / TimeSpan.NanosecondsPerTick);
        process.Refresh();
        return process.TotalProcessorTime;
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int GetClock(int process, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out TimeValue time);

    private readonly record struct TimeValue(nint Seconds, nint Nanoseconds);
}

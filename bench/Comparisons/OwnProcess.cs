using System.Diagnostics;

namespace Hhs.Bench.Peers;

/// <summary>Our own programs as processes by themselves.</summary>
internal static class OwnProcess
{
    /// <summary>A program that stands beside this one.</summary>
    public static ProcessStartInfo Of(string program, params string[] arguments)
    {
        bool isManaged = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet";
        string path = Path.Combine(AppContext.BaseDirectory, program);
        return isManaged
            ? new(Environment.ProcessPath!, [$"{path}.dll", .. arguments]) { RedirectStandardOutput = true }
            : new(OperatingSystem.IsWindows() ? $"{path}.exe" : path, arguments) { RedirectStandardOutput = true };
    }
}

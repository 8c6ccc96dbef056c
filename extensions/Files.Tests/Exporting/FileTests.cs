using System.Diagnostics;
using System.Runtime.Versioning;
using Hhs.Actors.Node;

namespace Hhs.Files.Tests.Exporting;

/// <summary>What an export puts its file in the place of.</summary>
public sealed class FileTests : Scratch
{
    [Fact(Timeout = Hang.Test)]
    [UnsupportedOSPlatform("windows")]
    public async Task Export_through_a_symbolic_link_keeps_the_link_and_the_file_mode()
    {
        Platform.NeedsUnix("file modes and links");
        var set = await Node.Objects.CreateAsync<GrowSetHandle>();
        await set.AddAsync("milk");
        File.SetUnixFileMode(Write("there.csv", "old"), Owners);
        File.CreateSymbolicLink(At("link.csv"), At("there.csv"));
        await set.Object.ExportAsync(At("link.csv"));
        Assert.Equal(["element", "milk"], File.ReadLines(At("there.csv")));
        Assert.Equal((At("there.csv"), Owners), (new FileInfo(At("link.csv")).LinkTarget, File.GetUnixFileMode(At("there.csv"))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Export_to_a_named_pipe_is_refused_and_leaves_the_pipe_in_place()
    {
        Platform.NeedsUnix("mkfifo");
        var set = await Node.Objects.CreateAsync<GrowSetHandle>();
        using (var make = Process.Start("mkfifo", [At("pipe")])) await make.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Contains("is a pipe or a device", (await Assert.ThrowsAsync<IOException>(() => set.Object.ExportAsync(At("pipe")))).Message, StringComparison.Ordinal);
        await using var there = new FileStream(At("pipe"), FileMode.Open, FileAccess.ReadWrite);
        Assert.False(there.CanSeek);
    }

    private const UnixFileMode Owners = UnixFileMode.UserRead | UnixFileMode.UserWrite;
}

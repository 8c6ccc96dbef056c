using System.Diagnostics;
using System.Runtime.Versioning;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node.Tests.Commands;

/// <summary>Short commands on a store that no node has open: what can be wrong with it, and what they leave behind.</summary>
public sealed class StoredObjectsTests
{
    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task A_write_is_refused_while_others_can_read_the_identity_file_and_works_after_the_mode_is_fixed()
    {
        Platform.NeedsUnix("file modes");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        string file = Path.Combine(data.Path, IdentityFile.Name);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);
        var refused = await data.HhsAsync("add", "s", "a");
        Assert.Equal(4, refused.Code);
        Assert.Contains("chmod 600", refused.Errors);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.Equal(0, (await data.HhsAsync("add", "s", "a")).Code);
    }

    [Fact]
    public async Task A_full_or_read_only_disk_refuses_writes_with_an_explanation_and_still_allows_reads()
    {
        using var data = new DataFolder();
        bool isMounted = OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", data.Path);
        Assert.SkipUnless(isMounted, "no right to mount a disk");
        try
        {
            await data.CreateSetAsync("s");
            Assert.Equal(0, (await data.HhsAsync("add", "s", "before")).Code);
            Assert.Throws<IOException>(() => File.WriteAllBytes(Path.Combine(data.Path, "filler"), new byte[4 << 20]));
            var full = await data.HhsAsync("add", "s", "lost");
            Assert.Equal(4, full.Code);
            Assert.Contains("Free some space", full.Errors);
            File.Delete(Path.Combine(data.Path, "filler"));
            Assert.Equal(0, (await data.HhsAsync("add", "s", "after")).Code);

            Assert.True(Run("mount", "-o", "remount,ro", data.Path));
            var unwritable = await data.HhsAsync("add", "s", "lost");
            Assert.Equal(4, unwritable.Code);
            Assert.Contains("may write to it", unwritable.Errors);
            var shown = await data.HhsAsync("show", "s");
            Assert.Equal(0, shown.Code);
            Assert.Contains("before", shown.Output);
            Assert.Contains("after", shown.Output);
            Assert.DoesNotContain("lost", shown.Output);
        }
        finally
        {
            Run("umount", data.Path);
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Showing_a_long_text_stores_its_index_for_the_next_command()
    {
        using var data = new DataFolder();
        string id;
        await using (var node = await HhsNode.StartAsync(new HhsSettings { DataDirectory = data.Path }))
        {
            var text = await node.Objects.CreateAsync<TextHandle>();
            id = text.Id.ToString();
            await Task.WhenAll(Enumerable.Range(0, 10_000).Select(_ => text.InsertAsync(0, "x")));
        }
        string index = $"index/{id}";
        using (var journal = JournalStore.Open(new JournalSettings(), data.Path)) journal.PutSetting(index, null);
        for (int command = 0; command < 2; command++)
        {
            var shown = await data.HhsAsync("show", id);
            Assert.Equal(0, shown.Code);
            Assert.Contains(new string('x', 10_000), shown.Output);
            using var journal = JournalStore.Open(new JournalSettings(), data.Path);
            Assert.True(journal.TryGetSetting(index, out _));
        }
    }

    private static bool Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0;
    }
}

using System.Security.Cryptography;
using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Node.Demo;
using Hhs.Node.Output;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Demo;

/// <summary>Attachments between real processes.</summary>
public sealed class PhotosTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public async Task The_laptop_gets_every_file_from_a_relay_that_has_no_16_bytes_of_any()
    {
        var demo = await HhsProcess.RunAsync("demo", "--scenario", "photos", "--json");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        Assert.Equal([true, true, true, false], demo.Json[0].GetProperty("files").EnumerateArray().Select(file => file.GetProperty("cameByItself").GetBoolean()));
    }

    [Fact]
    public void The_search_finds_16_bytes_wherever_they_begin_and_not_15()
    {
        byte[] file = RandomNumberGenerator.GetBytes(43);
        foreach (int length in (int[])[15, 16])
        {
            for (int at = 0; at + length <= file.Length; at++)
            {
                var search = new ByteSearch([file]);
                search.LookThrough(file.AsSpan(at, length));
                Assert.Equal(length == 16, search.HasFound(file));
            }
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public async Task A_file_of_200_MiB_comes_whole_through_20_kills_of_both_sides_and_a_Ctrl_C()
    {
        const int Size = 200 << 20, Kills = 20;
        using DataFolder ann = new(), bob = new();
        string file = Path.Combine(ann.Path, "storm.mp4"), archive = Path.Combine(ann.Path, "films.hhs");
        await File.WriteAllBytesAsync(file, RandomNumberGenerator.GetBytes(Size));
        await ann.CreateSetAsync("films");
        await Do(ann, "add", "films", "--file", file);
        await Do(ann, "export", "films", "--archive", archive, "--without-attachments");
        await Do(bob, "import", archive);
        var serving = ann.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonElement.Parse(await serving.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
        var fetching = Fetch();
        try
        {
            long here = 0;
            for (int kill = 1; kill <= Kills; kill++)
            {
                await MoreAsync();
                Assert.True(here < Size, $"all was here before kill {kill}");
                if (kill % 2 == 0)
                {
                    await serving.DisposeAsync();
                    serving = ann.Start("serve", "--listen", address.Split('@')[1]);
                }
                else
                {
                    await fetching.DisposeAsync();
                    Assert.InRange(await HereAsync(), here, Size);
                    fetching = Fetch();
                }
            }
            await MoreAsync();
            fetching.Signal("INT");
            Assert.Equal(ExitCode.Interrupted, await fetching.EndAsync());
            Assert.Contains("Repeat the command", fetching.Errors, StringComparison.Ordinal);
            await fetching.DisposeAsync();
            fetching = Fetch();
            Assert.True(await fetching.EndAsync() == 0, fetching.Errors);

            async Task MoreAsync()
            {
                long before = await HereAsync();
                await Eventually.Holds(async () => (here = await HereAsync()) > before, "more has come");
            }
        }
        finally
        {
            await fetching.DisposeAsync();
            await serving.DisposeAsync();
        }
        Assert.Equal(HashOf(file), HashOf(Path.Combine(bob.Path, "storm.mp4")));
        await Do(bob, "verify");

        HhsProcess Fetch() => bob.Start("fetch", "films", "storm.mp4", "--to", bob.Path, "--peer", address, "--timeout", $"{Hang.Wait.TotalSeconds}");

        async Task<long> HereAsync() => (await bob.HhsAsync("attachments", "films", "--json")).Json[0].GetProperty("here").GetInt64();
    }

    private static byte[] HashOf(string path)
    {
        using var file = File.OpenRead(path);
        return SHA256.HashData(file);
    }
}

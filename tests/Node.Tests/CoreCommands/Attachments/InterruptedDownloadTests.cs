using System.Security.Cryptography;
using System.Text.Json;
using Hhs.Actors.Tests;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Attachments between real processes.</summary>
public sealed class InterruptedDownloadTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public async Task A_download_of_200_MiB_completes_after_20_kills_of_either_side_and_a_Ctrl_C()
    {
        const int Size = 200 << 20, Kills = 20;
        using DataFolder ann = new(), bob = new();
        string file = Path.Combine(ann.Path, "storm.mp4"), archive = Path.Combine(ann.Path, "films.hhs");
        await File.WriteAllBytesAsync(file, RandomNumberGenerator.GetBytes(Size));
        await ann.CreateSetAsync("films");
        await Do(ann, "add", "films", "--file", file);
        await Do(ann, "export", "films", "--archive", archive, "--without-attachments");
        await Do(bob, "import", archive);
        using var link = new MeteredLink();
        string address = $"{await KeyId(ann)}@ws://127.0.0.1:{link.Port}";
        var serving = await ServeAsync();
        var fetching = Fetch();
        try
        {
            for (int kill = 1; kill <= Kills; kill++)
            {
                await PassMoreAsync();
                if (kill % 2 == 0)
                {
                    await serving.DisposeAsync();
                    serving = await ServeAsync();
                }
                else
                {
                    long here = await HereAsync();
                    await fetching.DisposeAsync();
                    Assert.InRange(await HereAsync(), here, Size - 1);
                    fetching = Fetch();
                }
            }
            await PassMoreAsync();
            fetching.Signal("INT");
            Assert.Equal(ExitCode.Interrupted, await fetching.EndAsync());
            Assert.Contains("Repeat the command", fetching.Errors, StringComparison.Ordinal);
            await fetching.DisposeAsync();
            Assert.InRange(await HereAsync(), 1, Size - 1);
            fetching = Fetch();
            link.Allow(100L * Size);
            Assert.True(await fetching.EndAsync() == 0, fetching.Errors);
        }
        finally
        {
            await fetching.DisposeAsync();
            await serving.DisposeAsync();
        }
        Assert.Equal(HashOf(file), HashOf(Path.Combine(bob.Path, "storm.mp4")));
        await Do(bob, "verify");
        TestContext.Current.TestOutputHelper!.WriteLine($"{link.Passed >> 20} MiB have passed");

        async Task<HhsProcess> ServeAsync()
        {
            var started = ann.Start("serve", "--listen", "ws://127.0.0.1:0", "--json");
            string listening = JsonElement.Parse(await started.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
            link.To = new Uri(listening.Split('@')[1]).Port;
            return started;
        }

        Task PassMoreAsync()
        {
            link.Allow(Size / (Kills + 2));
            return Eventually.Holds(() => link.IsUsedUp, "the transfer goes on");
        }

        HhsProcess Fetch() => bob.Start("fetch", "films", "storm.mp4", "--to", bob.Path, "--peer", address, "--timeout", $"{Hang.Wait.TotalSeconds}");

        async Task<long> HereAsync() => (await bob.HhsAsync("attachments", "films", "--json")).Json[0].GetProperty("here").GetInt64();
    }

    private static byte[] HashOf(string path)
    {
        using var file = File.OpenRead(path);
        return SHA256.HashData(file);
    }
}

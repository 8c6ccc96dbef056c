using System.IO.Compression;
using System.Text.Json;
using Hhs.Bench.Peers;
using Hhs.Model.Types.Text;

namespace Hhs.Bench.GroupAims;

/// <summary>Replays an editing trace through a group and its relay, and checks the text on another device. See bench/README.md#a-groups-contents.</summary>
internal static class GroupTraceScenario
{
    public static async Task<int> RunAsync(TextWriter output, string file)
    {
        var (edits, expected) = file.Length == 0 ? Generated() : Read(file);
        var temporary = Directory.CreateTempSubdirectory("hhs-bench-");
        try
        {
            await using var relay = await ContentsScenario.StartRelayAsync();
            await using var apps = await TypingApps.StartAsync(temporary.FullName, $"{relay.Address()}");
            return await ReplayAsync(output, apps, edits, expected) ? 0 : 1;
        }
        finally
        {
            temporary.Delete(recursive: true);
        }
    }

    private static async Task<bool> ReplayAsync(TextWriter output, TypingApps apps, TextSplice[] edits, string expected)
    {
        var (ann, bob) = await apps.OpenAsync(isPrivate: false, length: 0);
        double before = ProcessorSteps.Seconds();
        await using (var typing = ann.Text.Typing())
        {
            foreach (var (number, (index, removed, inserted)) in edits.Index())
            {
                if (removed > 0) _ = typing.DeleteAsync(index, removed);
                if (inserted.Length > 0) _ = typing.InsertAsync(index, inserted);
                if (number % EditsPerWait == 0) await typing.SaveAsync();
                if (number % EditsPerLine == 0) output.WriteLine($"{number:N0} of {edits.Length:N0} edits");
            }
        }
        await apps.SettleAsync();
        bool isEqual = await ann.Text.TextAsync() == expected && await bob.Text.TextAsync() == expected;
        string result = isEqual ? $"both devices have the final {expected.Length:N0} characters" : "THE TEXT DIFFERS";
        output.WriteLine($"{result}, after {ProcessorSteps.Seconds() - before:0.0} processor seconds");
        return isEqual;
    }

    private static (TextSplice[], string) Generated() => (
        [.. TypingTrace.Generate(GeneratedEdits).Select(edit => new TextSplice(edit.Index, edit.Inserted is null ? 1 : 0, $"{edit.Inserted}"))],
        TypingTrace.TextAfter(GeneratedEdits));

    private static (TextSplice[], string) Read(string file)
    {
        using var unpacked = new GZipStream(File.OpenRead(file), CompressionMode.Decompress);
        using var trace = JsonDocument.Parse(unpacked);
        var patches = trace.RootElement.GetProperty("txns").EnumerateArray().SelectMany(each => each.GetProperty("patches").EnumerateArray());
        TextSplice[] edits = [.. patches.Select(patch => new TextSplice(patch[0].GetInt32(), patch[1].GetInt32(), patch[2].GetString()!))];
        return (edits, trace.RootElement.GetProperty("endContent").GetString()!);
    }

    private const int GeneratedEdits = 100_000, EditsPerWait = 500, EditsPerLine = 20_000;
}

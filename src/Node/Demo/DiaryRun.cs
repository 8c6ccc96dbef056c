using System.Text;
using System.Text.Json;
using Hhs.Node.Commands;
using Hhs.Node.Demo.Nodes;
using Hhs.Node.Output;

namespace Hhs.Node.Demo;

/// <summary>Two people share a private diary on four devices, of which one is lost. All of it by the commands that anybody can type.</summary>
/// <param name="nodes">Ann's laptop and phone, Bob's laptop and tablet, and a relay.</param>
/// <param name="say">Told what is going on.</param>
/// <param name="show">Told who can read what, before the loss.</param>
internal sealed class DiaryRun(IReadOnlyList<NodeProcess> nodes, Action<string> say, Action<IReadOnlyList<DiaryPage>> show)
{
    private readonly NodeProcess _laptop = nodes[0], _phone = nodes[1], _bobs = nodes[2], _tablet = nodes[3], _relay = nodes[4];
    private readonly List<DiaryPage> _written = [];
    private string[] _ids = [];

    public async Task<DiaryVerdict> RunAsync(CancellationToken cancel)
    {
        say("Five processes start: Ann's laptop and phone, Bob's laptop and tablet, and a relay, which stores what they share.");
        await Task.WhenAll(nodes.Select(n => n.StartAsync(cancel)));

        say("Ann begins a shopping list, which is open, and a diary, which is private.");
        string list = await CreateAsync(["create", "text", "shopping"], cancel), diary = await CreateAsync(["create", "text", "diary", "--private"], cancel);
        _ids = [list, diary];
        await WriteAsync(_laptop, list, "buy marmalade", cancel);
        await WriteAsync(_laptop, diary, "1 zebras in the garden", cancel);
        foreach (var device in nodes.SkipLast(1)) await JoinAsync(device, list, cancel);
        await JoinAsync(_laptop, diary, cancel);

        say("She sends Bob a link, which lets his laptop in. Her phone and his tablet get the diary by the 24 words of their owners. Bob writes.");
        var shared = await _laptop.DoAsync(["share", diary, "--write", "--peer", _relay.Address], cancel);
        await JoinAsync(_bobs, shared[0].GetProperty("invitation").GetString()!, cancel);
        string words = await WordsAsync(_laptop, cancel);
        await AddDeviceAsync(_phone, words, diary, cancel);
        await AddDeviceAsync(_tablet, await WordsAsync(_bobs, cancel), diary, cancel);
        await AgreeAsync(diary, cancel);
        await WriteAsync(_bobs, diary, "2 penguins in the fridge", cancel);
        await AgreeAsync(diary, cancel);
        show(await ReadAsync(cancel));

        say("Bob's devices go offline, and he writes on both. Meanwhile Ann has lost her phone: she removes it, and writes on.");
        foreach (var device in (NodeProcess[])[_bobs, _tablet]) await device.BlockAsync([_relay.KeyId], cancel);
        await WriteAsync(_bobs, diary, "3 a walrus in the bathtub", cancel);
        await WriteAsync(_tablet, diary, "4 camels in the attic", cancel);
        await _laptop.DoAsync(["device", "remove", _phone.KeyId], cancel, words);
        await WriteAsync(_laptop, diary, "5 giraffes in the chimney", cancel, isAfterLoss: true);

        say("All meet again, the lost phone too. Bob, whose devices have heard of the loss by now, writes once more.");
        foreach (var device in (NodeProcess[])[_bobs, _tablet]) await device.UnblockAsync([_relay.KeyId], cancel);
        await AgreeAsync(diary, cancel);
        await WriteAsync(_tablet, diary, "6 pigeons on the piano", cancel, isAfterLoss: true);
        await AgreeAsync(diary, cancel);
        var (code, _, refusal) = await _phone.RunAsync(["insert", diary, "-1", "written by a thief"], cancel);
        string? why = code == ExitCode.Refused ? JsonDocument.Parse(refusal).RootElement.GetProperty("error").GetString() : null;
        return new([.. nodes.Select(n => n.Name)], await ReadAsync(cancel), _phone.Name, _relay.Name, why);
    }

    private async Task<string> CreateAsync(string[] command, CancellationToken cancel) =>
        (await _laptop.DoAsync(command, cancel))[0].GetProperty("id").GetString()!;

    private Task JoinAsync(NodeProcess node, string id, CancellationToken cancel) =>
        node.DoAsync(["join", id, "--peer", _relay.Address, "--until-synced"], cancel);

    // The relay hears of what a person has a moment after it is there.
    private Task AddDeviceAsync(NodeProcess node, string words, string id, CancellationToken cancel) => DemoPhases.UntilAsync(
        async () => (await node.RunAsync(["device", "add", "--peer", _relay.Address], cancel, words)).Output.Contains(id, StringComparison.Ordinal)
            && (await node.RunAsync(["show", id], cancel)).Code == ExitCode.Ok,
        () => $"{node.Name} did not get the diary", AgreeWithin, TimeSpan.FromMilliseconds(100), cancel);

    private async Task WriteAsync(NodeProcess node, string id, string text, CancellationToken cancel, bool isAfterLoss = false)
    {
        await node.DoAsync(["insert", id, "-1", $"{text}\n"], cancel);
        _written.Add(new(text, IsOpen: id == _ids[0], isAfterLoss, []));
    }

    private static async Task<string> WordsAsync(NodeProcess node, CancellationToken cancel) =>
        (await node.DoAsync(["id", "--words"], cancel))[0].GetProperty("words").GetString()!;

    private Task AgreeAsync(string id, CancellationToken cancel) => DemoPhases.UntilAsync(
        async () => (await Task.WhenAll(nodes.Select(n => FrontierAsync(n, id, cancel)))).Distinct().Count() == 1,
        () => "the nodes did not agree", AgreeWithin, TimeSpan.FromMilliseconds(20), cancel);

    private static async Task<string> FrontierAsync(NodeProcess node, string id, CancellationToken cancel) =>
        (await node.DoAsync(["show", id], cancel))[0].GetProperty("frontier").GetRawText();

    // Each node is asked, and the relay's store is searched. That the search finds what is there, the open list shows.
    private async Task<IReadOnlyList<DiaryPage>> ReadAsync(CancellationToken cancel)
    {
        var told = new List<(string Node, string Text)>();
        foreach (var node in nodes)
        {
            string text = node == _relay ? await StoredAsync(node, cancel) : "";
            foreach (string id in _ids) text += (await node.DoAsync(["show", id], cancel))[0].GetRawText();
            // A removed device shows its last version as a member. Its log has all that its keys open, as a thief would see it.
            if (node == _phone) text += string.Concat((await node.DoAsync(["log", _ids[1]], cancel)).Select(entry => entry.GetRawText()));
            told.Add((node.Name, text));
        }
        return [.. _written.Select(page => page with { Readers = [.. told.Where(one => page.IsIn(one.Text)).Select(one => one.Node)] })];
    }

    private static async Task<string> StoredAsync(NodeProcess node, CancellationToken cancel)
    {
        var all = new StringBuilder();
        foreach (string file in Directory.GetFiles(node.DataDirectory, "store.db*").Where(file => !file.EndsWith(".lock", StringComparison.Ordinal)))
        {
            await using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var reader = new StreamReader(stream, Encoding.Latin1);
            all.Append(await reader.ReadToEndAsync(cancel));
        }
        return all.ToString();
    }

    private static readonly TimeSpan AgreeWithin = TimeSpan.FromSeconds(45);
}

/// <summary>Something that was written, and who can read it.</summary>
/// <param name="Text">What it says.</param>
/// <param name="IsOpen">Whether it is in the open list, and not in the private diary.</param>
/// <param name="IsAfterLoss">Whether its author had heard that a device was removed.</param>
/// <param name="Readers">Names of the nodes that show it, or store it for everybody to see.</param>
internal sealed record DiaryPage(string Text, bool IsOpen, bool IsAfterLoss, IReadOnlyList<string> Readers)
{
    /// <summary>Whether a text has any of its words; short ones can be anywhere by chance.</summary>
    public bool IsIn(string text) => Text.Split(' ').Any(word => word.Length > 5 && text.Contains(word, StringComparison.Ordinal));
}

/// <summary>Outcome of the diary demo.</summary>
/// <param name="Names">The nodes' names.</param>
/// <param name="Pages">What was written, and who can read it at the end.</param>
/// <param name="Lost">Name of the device that was lost.</param>
/// <param name="Relay">Name of the relay.</param>
/// <param name="Refusal">Why the lost device cannot write any more; null if it can.</param>
internal sealed record DiaryVerdict(IReadOnlyList<string> Names, IReadOnlyList<DiaryPage> Pages, string Lost, string Relay, string? Refusal)
{
    /// <summary>Whether it is as docs/types/private.md promises.</summary>
    public bool Good => Refusal is not null && Pages.All(page => page.Readers.SequenceEqual(
        Names.Where(name => page.IsOpen || (name != Relay && (name != Lost || !page.IsAfterLoss)))));

    public string Text => Good ? "the diary is read by its members alone"
        : Refusal is null ? "the lost device can STILL WRITE" : "somebody reads what he should NOT, or does not read what he should";
}

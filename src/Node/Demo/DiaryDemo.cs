using System.Text;
using System.Text.Json;
using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

/// <c>hhs demo --scenario diary</c>: Ann and Bob share an end-to-end encrypted diary on four devices, and one device is lost.
internal sealed class DiaryDemo(DemoStage stage)
{
    private readonly DemoNode _laptop = stage.Add("Ann's laptop"), _phone = stage.Add("Ann's phone");
    private readonly DemoNode _bobsLaptop = stage.Add("Bob's laptop"), _tablet = stage.Add("Bob's tablet");
    private readonly DemoNode _relay = stage.Add("relay", "relay --listen ws://127.0.0.1:0");
    private readonly List<DiaryPage> _written = [];
    private string _list = "", _diary = "";

    private DemoNode[] All => [_laptop, _phone, _bobsLaptop, _tablet, _relay];

    public async Task<int> RunAsync()
    {
        stage.Announce("Ann's laptop and phone start, Bob's laptop and tablet, and a relay that stores what they share.");
        await All.EachAsync(node => node.StartAsync());

        stage.Announce("Ann creates an open shopping list, and an end-to-end encrypted diary.");
        _list = (await _laptop.DoAsync("create text shopping")).Last.Text("id");
        _diary = (await _laptop.DoAsync("create text diary --private")).Last.Text("id");
        await WriteAsync(_laptop, _list, "buy marmalade");
        await WriteAsync(_laptop, _diary, "1 zebras in the garden");
        foreach (var device in All.Except([_relay])) await JoinAsync(device, _list);
        await JoinAsync(_laptop, _diary);

        stage.Announce("Ann invites Bob. The phone and the tablet get the diary by the recovery phrases of their owners. Bob writes.");
        await JoinAsync(_bobsLaptop, (await _laptop.DoAsync($"share diary --write --peer {_relay.Address}")).Last.Text("invitation"));
        string phrase = (await _laptop.DoAsync("id --words")).Last.Text("words");
        await AddDeviceAsync(_phone, phrase);
        await AddDeviceAsync(_tablet, (await _bobsLaptop.DoAsync("id --words")).Last.Text("words"));
        await All.AgreeAsync(_diary);
        await WriteAsync(_bobsLaptop, _diary, "2 penguins in the fridge");
        await All.Except([_relay]).EachAsync(device => WaitUntilReadableAsync(device, _written[^1]));
        await All.AgreeAsync(_diary);
        ShowReaders(await ReadAsync(), lost: null);

        stage.Announce("Bob goes offline and writes on both devices. Meanwhile Ann loses the phone, revokes it, and writes on.");
        DemoNode[] ofBob = [_bobsLaptop, _tablet];
        await ofBob.EachAsync(device => device.BlockAsync([_relay]));
        await WriteAsync(_bobsLaptop, _diary, "3 a walrus in the bathtub");
        await WriteAsync(_tablet, _diary, "4 camels in the attic");
        await _laptop.DoAsync($"device remove {_phone.KeyId}", input: phrase);
        await WriteAsync(_laptop, _diary, "5 giraffes in the chimney", isAfterLoss: true);

        stage.Announce("All meet again, the lost phone too. Bob's devices receive the revocation, and Bob writes once more.");
        await ofBob.EachAsync(device => device.UnblockAllAsync());
        await All.AgreeAsync(_diary);
        await WriteAsync(_tablet, _diary, "6 pigeons on the piano", isAfterLoss: true);
        await All.AgreeAsync(_diary);
        string? refused = (await _phone.TryAsync($"insert {_diary} -1 'written by a thief'")).Refusal;
        return PrintResult(new([.. All.Select(node => node.Name)], await ReadAsync(), _phone.Name, _relay.Name, refused));
    }

    private Task<CommandReply> JoinAsync(DemoNode node, string target) => node.DoAsync($"join {target} --peer {_relay.Address} --until-synced");

    // Restores the user's private objects on a new device with the recovery phrase, and retries until the device is in the diary.
    // The device finds the diary through the user's list of objects, and that list may reach the relay later than the diary.
    private Task AddDeviceAsync(DemoNode node, string phrase)
    {
        return DemoSteps.UntilAsync(HasDiaryAsync, () => $"{node.Name} did not get the diary", stage.Cancel, pauseMs: 100);

        async Task<bool> HasDiaryAsync()
        {
            var added = await node.TryAsync($"device add --peer {_relay.Address}", input: phrase);
            bool isListed = added.Lines.Any(line => line.GetRawText().Contains(_diary, StringComparison.Ordinal));
            return isListed && (await node.RunAsync($"members {_diary}")).Lines.Any(IsThisDevice);
        }

        static bool IsThisDevice(JsonElement member) => member.TryGetProperty("you", out var you) && you.GetBoolean();
    }

    // Equal entries do not prove that a device can read them: a guest's new device has no key until another member sends it one.
    private Task WaitUntilReadableAsync(DemoNode node, DiaryPage page) => DemoSteps.UntilAsync(
        async () => page.IsIn(string.Concat((await node.QueryAsync($"show {_diary}")).Lines)), () => $"{node.Name} did not get the key", stage.Cancel);

    private async Task WriteAsync(DemoNode node, string id, string text, bool isAfterLoss = false)
    {
        await node.DoAsync($"insert {id} -1 '{text}. '");
        _written.Add(new(text, IsOpen: id == _list, isAfterLoss, []));
    }

    // Returns, for each written sentence, the nodes that can read it. It queries each node, and also searches the relay's raw store files.
    // The unencrypted shopping list serves as a control: it proves that the search does find plain text.
    private async Task<IReadOnlyList<DiaryPage>> ReadAsync()
    {
        var texts = new Dictionary<DemoNode, string>();
        foreach (var node in All) texts[node] = await OutputOfAsync(node, $"show {_diary}") + await OutputOfAsync(node, $"show {_list}");
        // On the revoked phone, 'hhs show' hides the entries that were written after the revocation.
        // But a thief could run 'hhs log', which prints everything that the phone can decrypt. So search that output too.
        texts[_phone] += await OutputOfAsync(_phone, $"log {_diary}");
        foreach (string file in Directory.GetFiles(_relay.Folder, "store.db*").Where(file => !file.EndsWith(".lock", StringComparison.Ordinal)))
        {
            using var store = new StreamReader(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete), Encoding.Latin1);
            texts[_relay] += await store.ReadToEndAsync(stage.Cancel);
        }
        return [.. _written.Select(page => page with { Readers = [.. All.Where(node => page.IsIn(texts[node])).Select(node => node.Name)] })];
    }

    private static async Task<string> OutputOfAsync(DemoNode node, string command) => string.Concat((await node.DoAsync(command)).Lines);

    private void ShowReaders(IReadOnlyList<DiaryPage> pages, DemoNode? lost)
    {
        stage.Table(["readers of", "", .. All.Select(node => node == lost ? "lost phone" : node.Name)], pages.Select(Row));

        string[] Row(DiaryPage page) =>
            [page.Text, page.IsOpen ? "open" : "encrypted", .. All.Select(node => page.Readers.Contains(node.Name) ? "reads" : "-")];
    }

    private int PrintResult(DiaryVerdict verdict)
    {
        ShowReaders(verdict.Pages, lost: _phone);
        var pages = verdict.Pages.Select(page => new { page.Text, Private = !page.IsOpen, page.Readers });
        string write = verdict.Refusal is { } why ? $"A write on the lost phone is refused: {why}." : "A write on the lost phone was NOT refused.";
        return stage.PrintResult(verdict.Good, verdict.Text, new { refused = verdict.Refusal, pages }, verdict.Good ? [Explanation, write] : [write]);
    }

    private const string Explanation = """
        1, 2   were there before the phone was lost. A device keeps what it has read.
        3, 4   were written by devices that had not received the revocation. The phone can read those.
        5, 6   were written after the revocation had arrived: the phone gets the entries, but no key.
        The relay stores all of it. Its store has the words of the open list, and none of the diary.
        """;
}

/// <summary>A sentence that was written in the diary demo, and the nodes that can read it.</summary>
/// <param name="Text">The sentence.</param>
/// <param name="IsOpen">True if the sentence is in the unencrypted shopping list, and false if it is in the diary.</param>
/// <param name="IsAfterLoss">Whether the author had received the revocation before writing the sentence.</param>
/// <param name="Readers">The names of the nodes that show the sentence, or store it unencrypted.</param>
internal sealed record DiaryPage(string Text, bool IsOpen, bool IsAfterLoss, IReadOnlyList<string> Readers)
{
    /// <summary>Returns whether a text contains any long word of the sentence. Short words are ignored, because they can occur by chance.</summary>
    public bool IsIn(string text) => Text.Split(' ').Any(word => word.Length > 5 && text.Contains(word, StringComparison.Ordinal));
}

/// <summary>
/// The outcome of the diary demo. <paramref name="Refusal"/> is the reason why the lost device's write was refused, or null if it was not refused.
/// </summary>
internal sealed record DiaryVerdict(IReadOnlyList<string> Names, IReadOnlyList<DiaryPage> Pages, string Lost, string Relay, string? Refusal)
{
    /// <summary>Whether each node has exactly the access that docs/peer-to-peer/encryption.md promises.</summary>
    public bool Good => Refusal is not null && Pages.All(page => page.Readers.SequenceEqual(Names.Where(name => MayRead(name, page))));

    public string Text => (Good, Refusal) switch
    {
        (true, _) => "the diary is read by its members alone",
        (_, null) => "the lost device can STILL WRITE",
        _ => "a node reads MORE or LESS than it should",
    };

    private bool MayRead(string name, DiaryPage page)
    {
        if (page.IsOpen) return true;
        return name == Lost ? !page.IsAfterLoss : name != Relay;
    }
}

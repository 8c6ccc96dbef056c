using System.Diagnostics;
using System.Text.Json;
using static Hhs.Node.DemoScreen;

namespace Hhs.Node;

/// <c>hhs demo archive</c>: a phone syncs a partial copy of a large archive and edits it offline. Another node takes a full copy.
internal sealed class ArchiveDemo(DemoStage stage, int count)
{
    private readonly DemoNode _archive = stage.Add("archive"), _phone = stage.Add("phone"), _copy = stage.Add("copy");
    private readonly ArchiveCards _cards = new(count);
    private readonly List<JoinResult> _joins = [];
    private string _invitation = "";

    /// <summary>
    /// The measurements of one <c>hhs join</c>. <paramref name="Held"/> is the number of archive cards in a partial copy, or of entries in
    /// a full copy. <paramref name="SignedBy"/> is the key that signed a partial copy's snapshot, and null for a full copy.
    /// </summary>
    private sealed record JoinResult(string What, DemoNode By, int Held, TimeSpan Took, long Bytes, string? SignedBy);

    private DemoNode[] All => [_archive, _phone, _copy];

    public async Task<int> RunAsync()
    {
        try
        {
            return await PlayAsync();
        }
        catch when (_joins.Count > 0)
        {
            ShowJoins();   // The measurements took minutes, so they are printed even after Ctrl-C or an error.
            throw;
        }
    }

    private async Task<int> PlayAsync()
    {
        stage.Announce($"Three nodes start. The archive writes {Number(count)} cards, each as an entry of its own. No command does that.");
        foreach (var node in All) node.IsLong = true;
        _archive.Watched = _copy.Watched = ArchiveCards.Name;
        await All.EachAsync(node => node.StartAsync());
        var clock = Stopwatch.StartNew();
        await ShowUntilAsync(_archive.QueryAsync($"{DemoHelperCommand.Name} fill {count}"));
        var writing = clock.Elapsed;
        _invitation = (await _archive.DoAsync("share archive")).Last.Text("invitation");

        stage.Announce("The phone looks one card up. The archive makes its first snapshot for that.");
        await JoinAsync("one card, as the first", _phone, $"item {_cards.OfYear[0]}");
        stage.Announce($"The phone takes the cards of {Year}.");
        string? signedBy = (await JoinAsync($"the cards of {Year}", _phone, $"items {Year}..{Year}")).SignedBy;

        stage.Announce($"The phone goes offline, changes {_cards.OfPhone.Length} cards and adds one.");
        await _phone.BlockAsync([_archive]);
        foreach (string key in _cards.OfPhone) await _phone.DoAsync($"set archive {key} place 'on the desk'");
        await _phone.DoAsync($"set archive {ArchiveCards.AddedBy("phone")} title 'found in the attic'");
        string written = (await ReadAsync(_phone)).Text("ofPhone");

        stage.Announce($"The archive adds one and changes {_cards.OfArchive.Length}, of which the phone has changed half.");
        await _archive.DoAsync($"set archive {ArchiveCards.AddedBy("archive")} title 'found in the cellar'");
        foreach (var (i, key) in _cards.OfArchive.Index())
            await _archive.DoAsync(i % 2 == 0 ? $"set archive {key} place 'in the reading room'" : $"set archive {key} title 'renamed by the archive'");

        stage.Announce("Meanwhile another node takes a full copy, and checks every entry.");
        await JoinAsync("the whole", _copy, part: null);

        stage.Announce("The phone is online again.");
        clock.Restart();
        await _phone.UnblockAllAsync();
        JsonElement[] read = [];
        await DemoSteps.TryWaitUntilAsync(async () => AreEqual(read = await Task.WhenAll(All.Select(ReadAsync))), stage.Cancel, withinSeconds: 90, pauseMs: 50);
        return PrintResult(writing, clock.Elapsed, read, hasOfflineWrites: read[0].Text("ofPhone") == written, signedBy);
    }

    private async Task<JoinResult> JoinAsync(string what, DemoNode node, string? part)
    {
        string options = part is null ? "" : $" --part '{part}'";
        long before = await _archive.BytesSentAsync() + await node.BytesSentAsync();
        var clock = Stopwatch.StartNew();
        var opened = TimeSpan.Zero;
        CommandReply joined;
        int attempts = 0;
        do   // Retry, because on a busy machine the first snapshot of a large archive takes longer than the node's timeout.
        {
            joined = await ShowUntilAsync(node.TryAsync($"join {_invitation} --name archive{options} --until-synced --timeout 3600", onLine: OnLine));
        }
        while (!joined.IsOk && ++attempts < AttemptsMax);
        int entries = joined.EnsureSuccess().Last.Number("entries");
        var synced = clock.Elapsed;
        long bytes = await _archive.BytesSentAsync() + await node.BytesSentAsync() - before;

        // For a full copy, report the entry count and the time until it is synced. It is too large for 'hhs show'.
        // For a partial copy, report the card count and the time until it is opened, because it is usable from then on.
        var result = new JoinResult(what, node, entries, synced, bytes, SignedBy: null);
        if (part is not null)
        {
            var shown = (await node.DoAsync("show archive")).Last;
            result = result with { Held = shown.Items("items").Length, Took = opened, SignedBy = shown.GetProperty("part").Text("claimedBy") };
        }
        _joins.Add(result);
        return result;

        void OnLine(JsonElement line)
        {
            if (line.TryGetProperty("event", out var name) && name.ValueEquals("opened")) opened = clock.Elapsed;
        }
    }

    private async Task<CommandReply> ShowUntilAsync(Task<CommandReply> done)
    {
        DemoNode[] full = [_archive, _copy];
        await stage.Screen.ShowUntilAsync(done, ["node", "entries"], () => full.Select(node => (string[])[node.Name, Number(node.State.Entries)]), 5);
        return await done;
    }

    private async Task<JsonElement> ReadAsync(DemoNode node) => (await node.QueryAsync($"{DemoHelperCommand.Name} cards {count}")).Last;

    private bool AreEqual(JsonElement[] read) => read.All(one => one.Number("found") == Expected && one.Text("hash") == read[0].Text("hash"));

    private int Expected => _cards.OfYear.Length + 2;

    private int PrintResult(TimeSpan writing, TimeSpan meeting, JsonElement[] read, bool hasOfflineWrites, string? signedBy)
    {
        ShowJoins();
        string? fault = null;
        if (!AreEqual(read)) fault = "the nodes DIFFER";
        else if (!hasOfflineWrites) fault = "what was written offline is MISSING";
        else if (signedBy != _archive.KeyId) fault = "the part relies on the WRONG key";
        var figures = new
        {
            writingSeconds = DemoStage.Round(writing),
            meetingSeconds = DemoStage.Round(meeting),
            claimedBy = signedBy,
            taken = _joins.Select(one => new
            {
                one.What, by = one.By.Name, seconds = DemoStage.Round(one.Took), one.Bytes, one.Held,
                isWhole = one.SignedBy is null, storeBytes = SizeOf(one.By),
            }),
            cards = All.Zip(read, (node, one) => new { node = node.Name, found = one.Number("found"), hash = one.Text("hash") }),
        };
        return stage.PrintResult(
            fault is null,
            fault ?? $"all show the same {Number(Expected)} cards, with what was written offline",
            figures,
            $"The archive wrote its cards in {Seconds(writing)}. All showed the same {Seconds(meeting)} after the phone came back.",
            $"The phone has no history to check. It relies on a snapshot signed by the archive's key, {signedBy}.",
            "The full copy has checked every entry itself.");
    }

    private void ShowJoins()
    {
        stage.Table(["taken", "by", "time", "sent, both ways", "holds", "store"], _joins.Select(Row));

        static string[] Row(JoinResult one) =>
            [one.What, one.By.Name, Seconds(one.Took), Bytes(one.Bytes), $"{Number(one.Held)} {UnitOf(one)}", Bytes(SizeOf(one.By))];
    }

    private static string UnitOf(JoinResult result) => result switch
    {
        { SignedBy: null } => "entries",
        { Held: 1 } => "card",
        _ => "cards",
    };

    private static long SizeOf(DemoNode node) => new DirectoryInfo(node.Folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);

    private const int Year = ArchiveCards.Year;
    private const int AttemptsMax = 4;
}

using System.Text.Json;

namespace Hhs.Node;

/// <c>hhs demo permissions</c>: an editor writes offline while the owner revokes the permission. The result shows which writes are ignored.
internal sealed class PermissionsDemo(DemoStage stage)
{
    private readonly DemoNode _owner = stage.Add("owner"), _editor = stage.Add("editor"), _reader = stage.Add("reader");

    /// <summary>The log as read from one node.</summary>
    private sealed record NodeLog(string Name, string FrontierHash, Appended[] Records);

    private sealed record Appended(string Text, string Author, bool Counts);

    public async Task<int> RunAsync()
    {
        DemoNode[] all = [_owner, _editor, _reader];
        stage.Announce("Three nodes start: an owner, an editor and a reader.");
        await all.EachAsync(node => node.StartAsync());

        stage.Announce("The owner grants the permission 'write' to the editor, and creates a log that requires it. The others join.");
        await _owner.DoAsync("create caps team --cap write");
        await _owner.DoAsync($"permissions enroll team {_editor.PublicKey}");
        await _owner.DoAsync($"permissions grant team {_editor.KeyId} write");
        string id = (await _owner.DoAsync("create log diary --caps team --require append=write")).Last.Text("id");
        await _owner.DoAsync("permissions advance diary");
        await all.Skip(1).EachAsync(node => node.DoAsync($"join {id} --name diary --peer {_owner.Address} --until-synced"));
        await all.AgreeAsync("diary");

        stage.Announce("The editor appends two records, which reach everybody.");
        await _editor.DoAsync("add diary '1 by the editor, before'");
        await _editor.DoAsync("add diary '2 by the editor, before'");
        await all.AgreeAsync("diary");

        stage.Announce("The editor's node restarts without a peer, and appends two more offline.");
        await _editor.KillAsync();
        await _editor.StartAsync();
        await _editor.DoAsync("add diary '3 by the editor, offline'");
        await _editor.DoAsync("add diary '4 by the editor, offline'");

        stage.Announce("Meanwhile the owner revokes 'write', applies that to the log, and appends a record.");
        await _owner.DoAsync($"permissions revoke team {_editor.KeyId} write");
        await _owner.DoAsync("permissions advance diary");
        await _owner.DoAsync("add diary '5 by the owner, after the revocation'");

        stage.Announce("They meet and sync. The editor tries to append once more.");
        await _editor.DoAsync($"join diary --peer {_owner.Address} --peer {_reader.Address} --until-synced");
        var shown = await all.AgreeAsync("diary");
        const string Late = "6 by the editor, knowing of the revocation";
        string? refused = (await _editor.TryAsync($"add diary '{Late}'")).Refusal?.Replace($"not added: {Late}: ", "", StringComparison.Ordinal);
        return PrintResult(await Task.WhenAll(all.Zip(shown, ReadAsync)), refused);
    }

    // The records are sorted, because each node receives them in a different order.
    private static async Task<NodeLog> ReadAsync(DemoNode node, JsonElement shown)
    {
        var records = (await node.DoAsync("log diary")).Lines
            .Where(entry => entry.GetProperty("payload").TryGetProperty("action", out var action) && action.ValueEquals("append"))
            .Select(entry => new Appended(entry.GetProperty("payload").Text("value"), entry.Text("author"), entry.GetProperty("counts").GetBoolean()));
        return new(node.Name, shown.FrontierHash(), [.. records.OrderBy(record => record.Text, StringComparer.Ordinal)]);
    }

    private int PrintResult(NodeLog[] nodes, string? refused)
    {
        var records = nodes[0].Records;
        stage.Table(
            ["record", .. nodes.Select(node => $"for the {node.Name}")],
            records.Select((record, i) => (string[])[record.Text, .. nodes.Select(node => Cell(node.Records.ElementAtOrDefault(i)))]));

        bool areEqual = nodes.All(node => node.Records.SequenceEqual(records));
        bool followsRules = refused is not null && records.Select(record => record.Counts).SequenceEqual([true, true, false, false, true]);
        string verdict = (areEqual, followsRules) switch
        {
            (true, true) => "all nodes agree on what counts",
            (true, false) => "all nodes agree, but NOT on what the rules say",
            _ => "the nodes DIFFER",
        };
        string last = refused is null ? "6      was NOT refused." : $"6      is refused where it is written: {refused}.";
        return stage.PrintResult(areEqual && followsRules, verdict, new { refused, nodes }, Explanation, last);
    }

    private static string Cell(Appended? record) => record switch
    {
        null => "-",
        { Counts: true } => "counts",
        _ => "ignored",
    };

    private const string Explanation = """
        1, 2   count: the revocation is based on them, so every node knows that they came first.
        3, 4   are ignored: they are concurrent with the revocation, and nobody can prove that they came first.
               If they counted, a revoked editor could write into the past for ever. 'hhs log' marks them as VOID.
        5      counts: an owner holds every permission.
        """;
}

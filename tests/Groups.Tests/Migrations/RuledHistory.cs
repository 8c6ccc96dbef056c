using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using static Hhs.Groups.Tests.Migrations.RuledTown;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>Writes a random history of a town, with concurrency, rollbacks, retries, amendments, a removal, appointments and contradicting seals.</summary>
internal sealed class RuledHistory(int seed)
{
    private readonly List<(RuledDevice Author, ContentHash Entry)> _transactions = [];
    private readonly List<Position> _oldHeads = [];
    private int _steps;

    public RuledTown Town { get; } = new(seed);

    public Random Random { get; } = new(seed);

    public void Step()
    {
        var olga = Town.Olga;
        RuledDevice[] all = [olga, Town.Max, Town.Ann, Town.Eve];
        var (device, other) = (Pick(all), Pick(all));
        if (++_steps == RemovalStep) olga.Decide(new AccessChange.Takes(Town.Eve.Me, Right.Read));
        if (Random.Next(3) > 0 && (device != Town.Eve || _steps < RemovalStep)) device.Hear(olga);
        _oldHeads.Add(olga.Heads);
        switch (Random.Next(40))
        {
            case 0 when seed % 2 == 1:
                Town.Appoint(Pick([olga, Town.Max]));
                break;
            case 1:
                olga.Write(SpacePayloads.Seal, Pick(_oldHeads));
                break;
            case 2 or 3:
                Pick([olga, device]).Write(GroupPayloads.Rules(RulesWithMap($"Extra{Random.Next(3)}")));
                break;
            case < 9:
                Pick([olga, device]).Seal();
                break;
            case < 16 when _transactions.Count > 0:
                var (author, entry) = Pick(_transactions);
                author.Write(SpacePayloads.Resolve(entry, isRetried: Random.Next(2) == 0));
                break;
            default:
                _transactions.Add((device, device.Write(TransactionOf(device, other))));
                break;
        }
        if (Random.Next(2) == 0) olga.Hear(device);
    }

    private Literal.Map TransactionOf(RuledDevice device, RuledDevice other)
    {
        string key = $"p{Random.Next(5)}";
        return Random.Next(8) switch
        {
            0 => Transaction(Post(key, device)),
            1 => Transaction(Delete("Posts", key)),
            2 => Transaction(Update("Posts", key, ("text", $"é\n\"{_steps}"))),
            3 => Transaction(Put($"Extra{Random.Next(3)}", key)),
            4 => SpacePayloads.Transact([], [Put("Posts", key, ("by", 0.5))], isReviewed: false),
            5 => PostIfAbsent(key, device),
            _ => Payment(device, other, Random.Next(20, 150)),
        };
    }

    public static Literal.Map PostIfAbsent(string key, RuledDevice by) =>
        SpacePayloads.Transact([SpacePayloads.Condition("Posts", "absent", $"{key}/")], [Post(key, by)], isReviewed: true);

    private static string RulesWithMap(string name) => RuledTown.Rules.Replace(
        "\"maps\": {", $$""" "maps": { "{{name}}": { "fields": {}, "add": { "Anybody adds.": "true" } }, """, StringComparison.Ordinal);

    private T Pick<T>(IReadOnlyList<T> choices) => choices[Random.Next(choices.Count)];

    private const int RemovalStep = 40;
}

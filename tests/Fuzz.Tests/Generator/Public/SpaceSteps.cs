using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Counter;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws the steps of a space without rules: competing transactions, their reviews, seals, and changes of capabilities.</summary>
internal sealed class SpaceSteps(Dice dice) : IStepSource
{
    private readonly CapabilitySteps _capabilities = new(dice);

    public bool IsOwnerHonest => _capabilities.IsOwnerHonest;

    public History NewHistory() => new SpaceHistory(SpacePayloads.Create(new()
    {
        Seed = "space",
        Creators = [Cast.Ann.Device.Signing.PublicKey],
        Capabilities = _capabilities.Managers.ToDictionary(pair => pair.Key, pair => (IReadOnlyList<string>)pair.Value),
        EnrollCapability = "admin",
        Requires = new Dictionary<string, string> { [AuthorityRules.All] = "write" },
    }));

    public IEnumerable<Step> DrawAdmissions(History history) => [AddCounter(Cast.Ann.Device), .. _capabilities.DrawAdmissions(history)];

    public Step DrawHonest(History history) => dice.OneIn(2) ? _capabilities.DrawHonest(history) : Draw(Cast.Ann.Device, history);

    public Step DrawHostile(History history, DagVersion at)
    {
        if (dice.OneIn(4)) return _capabilities.DrawHostile(history, at);
        var author = _capabilities.HostileAuthor(history, at, "write");
        return Draw(author, history) with { Forger = author };
    }

    public override string ToString() => $"a space with {_capabilities}";

    private Step Draw(MemberSecret author, History history)
    {
        var (amount, step, isRetried) = (dice.Next(1, 4), dice.Pick(history.EffectiveSteps), dice.OneIn(2));
        return dice.Next(10) switch
        {
            0 => AddCounter(author),
            1 => Write(author, "seals", _ => SpacePayloads.Seal),
            2 or 3 => Write(author, $"resolves step {step}", played => SpacePayloads.Resolve(played.EntriesOf(step).FirstOrDefault(), isRetried)),
            4 or 5 => Write(author, $"adds {amount}", played => SpacePayloads.Op(played.Counter, CounterPayloads.Add(amount))),
            _ => Write(author, $"takes {amount} if there is enough", played => Withdrawal(played.Counter, amount)),
        };
    }

    private static Literal.Map Withdrawal(string counter, int amount) =>
        SpacePayloads.Transact([SpacePayloads.Condition(counter, "atLeast", $"{amount}")], [(counter, CounterPayloads.Add(-amount))], isReviewed: true);

    private static Step AddCounter(MemberSecret author) =>
        Write(author, "adds a counter", _ => SpacePayloads.Member("stock", CounterPayloads.Create("stock", 5)));

    private static Step Write(MemberSecret author, string text, Func<SpaceHistory, Literal.Map> payload) =>
        Step.Of<SpaceHistory>($"{author.Name()} {text}", (history, on, _) => history.Write(author, on, payload(history)));
}

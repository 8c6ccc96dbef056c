using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws the steps of a guarded record with nested objects: writes, and advances to any version of generated permissions.</summary>
internal sealed class GuardedSteps(Dice dice) : IStepSource
{
    private readonly CapabilitySteps _capabilities = new(dice);

    public bool IsOwnerHonest => _capabilities.IsOwnerHonest;

    public History NewHistory()
    {
        var requirements = new Dictionary<string, string> { [AuthorityRules.All] = "write" };
        var rules = new AuthorityRules(Permissions.Source.Object.Id.ToString(), requirements, ["admin"], RefAdvanceCreators: true);
        return new GuardedHistory(rules.WriteTo(RecordPayloads.Create("record")), Permissions);
    }

    public IEnumerable<Step> DrawAdmissions(History history) => [Advance(Cast.Ann.Device, stepsMax: 6)];

    public Step DrawHonest(History history) => Draw(Cast.Ann.Device);

    public Step DrawHostile(History history, DagVersion at)
    {
        var author = dice.Pick(Cast.Hostile).Device;
        return Draw(author) with { Forger = author };
    }

    public override string ToString() => $"a record that is guarded by {_capabilities}";

    private History Permissions => field ??= DrawPermissions();

    private History DrawPermissions()
    {
        var planner = new Planner(_capabilities, dice);
        planner.Draw();
        return planner.History;
    }

    private Step Draw(MemberSecret author)
    {
        if (dice.OneIn(4)) return Advance(author, int.MaxValue);
        int operation = dice.Next(1000);
        return Step.Of<GuardedHistory>($"{author.Name()} writes operation {operation}", (history, on, _) =>
            history.Write(author, on, RandomOperations.Next(history.Source.Object, history.VersionOf(on), new Dice(operation))));
    }

    private Step Advance(MemberSecret author, int stepsMax)
    {
        int[] steps = [.. dice.Shuffled(Permissions.EffectiveSteps.Take(stepsMax)).Take(3)];
        return Step.Of<GuardedHistory>($"{author.Name()} applies the permissions of steps {string.Join(',', steps)}", (history, on, _) =>
            history.Write(author, on, history.Advance(Permissions.VersionAfter(steps))));
    }
}

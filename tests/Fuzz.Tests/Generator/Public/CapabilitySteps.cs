using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws grants, revocations, and new and deleted capabilities. In half of the histories, admins manage admins.</summary>
internal sealed class CapabilitySteps(Dice dice) : IStepSource
{
    public Dictionary<string, string[]> Managers { get; } = new()
    {
        ["admin"] = [dice.Pick("admin", CapabilityType.CreatorManager)],
        ["write"] = ["admin"],
    };

    public bool IsOwnerHonest { get; } = !dice.OneIn(4);

    public History NewHistory() =>
        new CapabilityHistory(CapabilityPayloads.Create(CapabilityType.Ours, "team", [Cast.Ann.Device.Signing.PublicKey], Managers, "admin"));

    public IEnumerable<Step> DrawAdmissions(History history) => Enumerable.Range(0, 6).Select(_ => DrawAdmission());

    public Step DrawHonest(History history) => Draw(Cast.Ann.Device);

    public Step DrawHostile(History history, DagVersion at)
    {
        var author = HostileAuthor(history, at, "admin");
        return Draw(author) with { Forger = author };
    }

    /// <summary>Returns a hostile key, and prefers one that has the capability.</summary>
    public MemberSecret HostileAuthor(History history, DagVersion at, string capability)
    {
        var view = ((CapabilityHistory)history).Capabilities.View(at);
        var users = dice.Shuffled(IsOwnerHonest ? Cast.Hostile : [Cast.Ann, .. Cast.Hostile]);
        return users.FirstOrDefault(user => dice.OneIn(10) || view.HasCapability(user.Device.Id, capability), users[0]).Device;
    }

    public override string ToString() => $"capabilities, in which {Managers["admin"][0]} manages admin";

    private Step DrawAdmission()
    {
        var (user, name) = (dice.Pick(Cast.Hostile).Device, dice.Pick(CapabilityHistory.Names));
        return Step.Of<CapabilityHistory>($"Ann adds {user.Name()}, and grants {name}", (played, on, _) =>
        {
            var identity = played.PayloadOf(CapabilityPayloads.AddIdentity(user.Signing.PublicKey));
            if (played.Write(Cast.Ann.Device, on, identity)) on = [played.Accepted[^1].Hash];
            played.Write(Cast.Ann.Device, on, played.PayloadOf(CapabilityPayloads.Grant(user.Id, name, played.OriginsOf(name, on))));
        });
    }

    private Step Draw(MemberSecret author)
    {
        var (user, name) = (dice.Pick([Cast.Newcomer, .. Cast.Hostile]).Device, dice.Pick(CapabilityHistory.Names));
        return dice.Next(14) switch
        {
            0 => Write($"deletes {name}", origins => CapabilityPayloads.DeleteCap(name, origins)),
            1 => Write($"creates {name}", _ => CapabilityPayloads.CreateCap(name, Managers[name])),
            2 or 3 => Write($"adds {user.Name()}", _ => CapabilityPayloads.AddIdentity(user.Signing.PublicKey)),
            < 9 => Write($"revokes {name} of {user.Name()}", origins => CapabilityPayloads.Revoke(user.Id, name, origins)),
            _ => Write($"grants {name} to {user.Name()}", origins => CapabilityPayloads.Grant(user.Id, name, origins)),
        };

        Step Write(string text, Func<IReadOnlyList<ContentHash>, Literal.Map> operation) => Step.Of<CapabilityHistory>($"{author.Name()} {text}",
            (history, on, _) => history.Write(author, on, history.PayloadOf(operation(history.OriginsOf(name, on)))));
    }
}

using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Describes all that a device shows, as lines that do not depend on the numbers of its entries.</summary>
internal static class Outcome
{
    public static string[] Of(Device device) => [.. RightsOf(device), .. VerdictsOf(device), $"items {ItemsOf(device)}"];

    /// <summary>Reads all items, and returns their hash.</summary>
    public static string ItemsOf(Device device) => ContentsOf(device) is var (contents, at) ? ItemsOf(contents, at) : "unreadable";

    public static string ItemsOf(ReplicatedObject contents, DagVersion at) => ObjectState.Of(contents, at).Head.Root.Short;

    public static void RequireSame(string[] expected, string[] actual, Law law, string situation)
    {
        string? lost = expected.Except(actual).FirstOrDefault(), added = actual.Except(expected).FirstOrDefault();
        Violation.Require(lost is null && added is null, law, $"the outcome differs: {situation}, '{lost}' became '{added}'");
    }

    public static (ReplicatedObject Object, DagVersion At)? ContentsOf(Device device) =>
        device.Local.Members is { } members ? members.At(device.Log.FrontierVersion) : (device.Object, device.Log.FrontierVersion);

    /// <summary>Returns the verdicts of a space's entries, and nothing for other types.</summary>
    public static IEnumerable<string> VerdictsOf(Device device)
    {
        if (ContentsOf(device) is not (ReplicatedSpace space, var at)) yield break;
        var settled = space.Settle(at);
        foreach (var entry in Enumerable.Range(0, device.Log.Count).Select(device.Log.HashOf))
        {
            if (!space.Scope.Log.TryIndex(entry, out int number)) continue;
            yield return $"{entry.Short} is {settled.VerdictOf(entry)?.Fate}, final {space.Scope.Log.Includes(settled.FinalVersion, number)}";
        }
    }

    private static IEnumerable<string> RightsOf(Device device)
    {
        if (device.Object is not PrivateObject obj) yield break;
        var at = device.Log.FrontierVersion;
        var judge = obj.JudgeFrom(at);
        foreach (var member in MemberList.Of(obj, at).Persons)
            yield return $"{Cast.NameOf(member.Person)} may {member.Right} with {string.Join(", ", member.Devices.Select(Cast.NameOf))}";
        foreach (var reader in KeyRecipient.At(obj, at)) yield return $"{Cast.NameOf(reader.Id.ToString())} gets keys";
        for (int entry = 0; entry < device.Log.Count; entry++)
            yield return $"{device.Log.HashOf(entry).Short} by {Cast.NameOf(obj.PersonOf(entry))} counts {judge.Counts(entry)}";
    }
}

using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>The part of <c>hhs members GROUP role</c> and <c>remove</c> that changes a group's owners. It needs an owner's recovery phrase.</summary>
internal static class OwnerChanges
{
    /// <summary>Asks for the recovery phrase, and returns its words. Returns null without asking if the store still has it.</summary>
    public static string? ReadWordsIfNeeded(Report report, HhsNode node) =>
        ReadPhraseIfNeeded(report, node) is { } phrase ? string.Join(' ', RecoveryPhraseWords.Write(phrase)) : null;

    /// <summary>Sets a person's right if she is an owner of a group, or becomes one. Returns false for any other change.</summary>
    public static async Task<bool> TryRunAsync(Report report, RemovalSync sync, PersonNames people, KeyId key, Right right, CancellationToken cancel)
    {
        if (sync.SealTimeout is not { } timeout) return false;
        if ((await sync.Object.AllPeopleAsync(cancel)).AnyKnown($"{key}") is not { } member) return false;
        if (right != Right.Own && member.Right != Right.Own) return false;
        if ((await new GroupHandle(sync.Object).StatusAsync(cancel)).Access != MemberAccess.Own)
            throw new CommandException(ExitCode.Refused, "only an owner changes the owners of a group");

        var phrase = ReadPhraseIfNeeded(report, sync.Node);
        var command = new GroupMessages.SetRight(member.Person, right) { By = phrase is null ? null : new(phrase) };
        var entry = await new GroupWait(sync.Object, command) { Timeout = timeout }.RunAsync(ticket: null, cancel);
        string name = Rights.NameOf(right), outcome = right == Right.None ? "is removed" : $"may {name}";
        report.Write(
            () => new JsonObject { ["done"] = $"{member.Person} {outcome}", ["entry"] = $"{entry}", ["person"] = member.Person, ["right"] = name },
            () => $"{people.NameWithKey(KeyId.Parse(member.Person))} {outcome}");
        await sync.EndAsync(offlineConsequence: "");
        return true;
    }

    private static SecretKey? ReadPhraseIfNeeded(Report report, HhsNode node) =>
        new DeviceUser(node.Journal, node.Identity).Secret is null ? RecoveryPhraseInput.ReadPhrase(report) : null;
}

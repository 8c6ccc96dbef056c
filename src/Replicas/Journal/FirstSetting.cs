using System.Security.Cryptography;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Gives a setting its first value, such as a random name. Nodes that share the store all get the same value.</summary>
/// <remarks>
/// A built-in store writes the setting conditionally. An app's own store cannot do that, so the nodes first agree on the value in rounds
/// of the adopt-commit protocol, which needs only reads and writes. No node waits for another, so a slow or crashed node delays nobody.
/// </remarks>
internal static class FirstSetting
{
    /// <summary>Returns the setting's value. If there is none, this call or a concurrent one creates it.</summary>
    /// <exception cref="JournalException">The store has failed, or does not return the settings that were written to it.</exception>
    public static ReadOnlyMemory<byte> ReadOrCreate(IJournal journal, string name, Func<byte[]> create)
    {
        if (journal.TryGetSetting(name, out var stored)) return stored;
        if (journal.Persistent is { } atomic) atomic.TryReplaceSetting(name, before: null, create());
        else Agree(journal, name, create());
        return journal.TryGetSetting(name, out stored) ? stored : throw NotStored(name);
    }

    /// <summary>Deletes the rounds of a setting that exists. A crash can leave them behind, with a copy of the first value.</summary>
    public static void DeleteRounds(IJournal journal, string name)
    {
        foreach (var (key, _) in journal.Settings(RoundsOf(name))) journal.PutSetting(key, null);
    }

    private static void Agree(IJournal journal, string name, ReadOnlyMemory<byte> value)
    {
        for (int round = 0; round < RoundsMax; round++)
        {
            bool isCommitted = TryCommit(journal, $"{RoundsOf(name)}{round}/", ref value);

            // The rounds are deleted once the setting exists. So a round's result counts only if the setting is still missing after it.
            bool exists = journal.TryGetSetting(name, out _);
            if (!exists && !isCommitted) continue;
            if (!exists) journal.PutSetting(name, value);
            DeleteRounds(journal, name);
            return;
        }
    }

    // If this returns true, each node with another value enters the round later, and adopts this node's value from the proposal.
    private static bool TryCommit(IJournal journal, string round, ref ReadOnlyMemory<byte> value)
    {
        string candidates = $"{round}candidate/", proposal = $"{round}proposal";
        journal.PutSetting(candidates + Convert.ToHexString(SHA256.HashData(value.Span)), new byte[1]);
        if (journal.TryGetSetting(proposal, out var proposed)) value = proposed;
        else journal.PutSetting(proposal, value);
        return journal.Settings(candidates).Count == 1;
    }

    private static string RoundsOf(string name) => $"{StoreKeys.Agreement}{name}/";

    private static JournalException NotStored(string name) =>
        new(JournalFault.InputOutput, $"The setting {name} could not be created. Each read of the store must return the latest writes of all nodes.");

    // A round fails only if the calls of several nodes overlap in it.
    private const int RoundsMax = 100;
}

using Hhs.Actors.Journal;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.States;

namespace Hhs.Actors.Parts;

/// <summary>Keys that were caught at signing a false state, each with such a claim: together with the log it is the proof.</summary>
internal static class FalseClaims
{
    /// <summary>Notes that the log here shows a claim to be false.</summary>
    public static void Add(IJournal journal, StateClaim claim) =>
        journal.PutSetting(StoreKeys.FalseClaim + claim.Author.KeyId, JsonText.Write(claim.ToLiteral()));

    /// <summary>Whether a key was caught.</summary>
    public static bool Has(IJournal journal, KeyId key) => journal.TryGetSetting(StoreKeys.FalseClaim + key, out _);
}

using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Oracle of which entries of the team's guarded object count: read off the founder's decisions, which are one after the other, and none of the product's code for that.</summary>
/// <remarks>Source: docs/protocol/capabilities.md#authority-of-other-objects.</remarks>
internal static class RightsOracle
{
    /// <summary>An entry that counts, or does not, against the rules; null if there is none.</summary>
    /// <param name="guarded">The object.</param>
    /// <param name="capabilities">The log of its capability object.</param>
    /// <param name="payloadOf">Payloads of that.</param>
    public static Violation? Compare(GuardedObject guarded, DagLog capabilities, Func<int, Literal.Map> payloadOf)
    {
        for (int i = 1; i < capabilities.Count; i++) if (!capabilities.Precedes(i - 1, i)) return null;   // decided side by side: by which rules is the business of unit tests
        var log = guarded.Scope.Log;
        var counts = guarded.Authority!.Counts(log.FrontierVersion);
        var advances = new List<(int Entry, int Version)>();
        for (int i = 1; i < log.Count; i++)
        {
            var payload = guarded.Scope.PayloadOf(i);
            if (payload.Text("action") == ObjectAuthority.RefAdvance && Position.TryRead(payload["refVersion"], Limits.PrevEntryHashesMax, out var named, out _)) advances.Add((i, named.Max(IndexOf)));
        }
        for (int i = 1; i < log.Count; i++)
        {
            var payload = guarded.Scope.PayloadOf(i);
            if (!guarded.Authority.Rules.Requirements.ContainsKey(payload.Text("action")!)) continue;
            // What was known when it was written, and what was decided beside it; what came later spares it.
            int version = advances.Where(advance => !log.Precedes(i, advance.Entry)).Select(advance => advance.Version).DefaultIfEmpty(0).Max();
            if (counts(i) != MayWrite(payload.Text(SignedPayload.Author)!, version)) return new("rights", $"entry {i} of {log.Count} {(counts(i) ? "counts" : "does not count")}, by version {version} of the capabilities");
        }
        return null;

        int IndexOf(ContentHash name) => capabilities.TryIndex(name, out int entry) ? entry : throw new InvalidOperationException("a version that is not here");

        bool MayWrite(string who, int version)
        {
            if (who == payloadOf(1).Text(SignedPayload.Author)) return true;   // the founder
            for (int i = version; i > 0; i--) if (payloadOf(i) is { } decision && decision.Text("grantee") == who) return decision.Text("action") == "grant";
            return false;
        }
    }
}

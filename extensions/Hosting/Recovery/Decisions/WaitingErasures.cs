using System.Globalization;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Stores the deletions and forgettings that have come back after an undeclared restore, until the operator confirms or discards them.</summary>
/// <remarks>
/// Such an erasure can come from a copy of the server. Its collection is withheld from devices meanwhile, because it can also be genuine.
/// Any thread that may use the store may call this class. Source: docs/protocol/recovery.md#undeclared-restores.
/// </remarks>
internal sealed partial class WaitingErasures(ILoginHost host)
{
    private readonly SettingsBuffer _settings = new(host.Journal);
    private readonly DecisionRecords _records = new(host.Journal);

    /// <summary>Raised on this instance when further collections are withheld. Handlers must not block.</summary>
    public event Action? Added;

    /// <summary>Returns the waiting erasures, the oldest first. One that the app has repeated by itself no longer waits.</summary>
    public List<Decision> ReadAll() => [.. ReadStored().Where(IsOpen).OrderBy(erasure => erasure.Time)];

    /// <summary>Returns those of the names that devices must not get. It reads the store once, and only if that has had a recovery.</summary>
    public HashSet<string> FindWithheld(IEnumerable<string> names)
    {
        var byName = ReadStored().ToLookup(erasure => erasure.Subject);
        return byName.Count == 0 ? [] : [.. names.Where(name => byName[GenerationStore.HashOf(name)].Any(IsOpen))];
    }

    /// <summary>Returns the erasures among a device's decisions that must wait, and stores them. Call it after their proof has started the recovery.</summary>
    public List<Decision> Hold(IEnumerable<Decision> decisions)
    {
        var erasures = decisions.Where(decision => !decision.IsAboutUser && IsOpen(decision)).ToList();
        if (erasures.Count == 0) return erasures;
        var stored = ReadStored().ToHashSet();
        // A later declaration is about another restore, so it confirms nothing that waits already.
        if (host.Recovery.Policy.MayRepeatErasures()) return erasures.FindAll(stored.Contains);
        var added = erasures.FindAll(erasure => !stored.Contains(erasure));
        if (added.Count == 0) return erasures;
        _settings.Write(added.Select(erasure => (KeyOf(ServerKeys.WaitingErasure, erasure), (byte[]?)erasure.ToBytes())));
        WarnIfAny();
        Added?.Invoke();
        return erasures;
    }

    public bool IsDiscarded(Decision decision) => !decision.IsAboutUser && _settings.Get(KeyOf(ServerKeys.DiscardedErasure, decision)) is not null;

    /// <summary>Stores that erasures must never be repeated, because other devices can still bring them.</summary>
    public void Discard(List<Decision> erasures) =>
        _settings.Write(erasures.Select(erasure => (KeyOf(ServerKeys.DiscardedErasure, erasure), (byte[]?)"1"u8.ToArray())));

    /// <summary>Deletes the erasures that are repeated or discarded.</summary>
    public void DeleteResolved() =>
        _settings.Write(ReadStored().Where(erasure => !IsOpen(erasure)).Select(erasure => (KeyOf(ServerKeys.WaitingErasure, erasure), (byte[]?)null)));

    public void WarnIfAny()
    {
        if (ReadAll() is { Count: > 0 } waiting) LogWaiting(host.Log, waiting.Count);
    }

    /// <summary>Returns a finding for each erasure. They are not stored, so they need no room in the report, and cannot be dismissed.</summary>
    public IEnumerable<RecoveryFinding> Describe(DateTimeOffset found)
    {
        var waiting = ReadAll();
        var names = DecisionRepeater.FindNames(host, waiting);
        foreach (var erasure in waiting)
        {
            string call = erasure.Kind == DecisionKind.Deletion ? "deletion" : "forgetting";
            string time = DateTimeOffset.FromUnixTimeMilliseconds(erasure.Time).ToString("O", CultureInfo.InvariantCulture);
            string description = $"A device has brought back a {call} from {time}. Confirm or discard it with HhsStorage.ResolveErasuresAsync.";
            yield return new(RecoveryFindingKind.ErasureWaiting, names.GetValueOrDefault(erasure.Subject, ""), description, found);
        }
    }

    private bool IsOpen(Decision erasure) => _records.Lacks(erasure) && !IsDiscarded(erasure);

    private IEnumerable<Decision> ReadStored() =>
        host.Recovery.Policy.MayHaveRecords ? _settings.Settings(ServerKeys.WaitingErasure).Select(setting => Decision.Read(setting.Value.Span)) : [];

    private static string KeyOf(string prefix, Decision erasure) => $"{prefix}{erasure.Subject} {erasure.Time} {(int)erasure.Kind}";

    [LoggerMessage(EventId = LogEventId, Level = LogLevel.Warning, Message = "Deletions or forgettings that the store lacks have come back ({Count}), "
        + "but nobody has declared a restore. Their collections are withheld from devices. "
        + "Read HhsStorage.RecoveryReportAsync, and confirm or discard them with HhsStorage.ResolveErasuresAsync")]
    private static partial void LogWaiting(ILogger log, int count);

    public const int LogEventId = 52;

    public const string Trouble = "the server withholds this collection until its operator confirms or discards an erasure. Your data stays on this device";
}

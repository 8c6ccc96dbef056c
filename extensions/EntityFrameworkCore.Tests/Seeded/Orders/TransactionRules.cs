using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The rules of the <see cref="Oracle"/> for one transaction. Each rule returns its faults.</summary>
internal sealed class TransactionRules
{
    private readonly Transaction _transaction;
    private readonly List<Audit> _audits;
    private readonly List<OrderChange> _earlierChanges;
    private readonly ILookup<OrderChange, Audit> _applied;
    private readonly Dictionary<OrderChange, string> _reasons = [];

    public TransactionRules(Transaction transaction, IEnumerable<Transaction> ofDevice, List<Audit> audits, IReadOnlyList<RejectedRow> rejected)
    {
        (_transaction, _audits) = (transaction, audits);
        _earlierChanges = [.. ofDevice.TakeWhile(other => other != transaction).SelectMany(other => other.Changes)];
        _applied = Written.SelectMany(change => audits.Where(audit => audit.After?.Split(' ')[^1] == change.Notes), (change, audit) => (change, audit))
            .ToLookup(pair => pair.change, pair => pair.audit);
        foreach (var change in transaction.Changes)
        {
            if (rejected.FirstOrDefault(row => Lists(row, change)) is { } row) _reasons[change] = row.Reason;
        }
    }

    /// <summary>True if the tables have the transaction. The deletions alone cannot show that, because two devices can remove one row.</summary>
    public bool IsSaved => Written.Any() ? _applied.Count > 0 : _reasons.Count == 0;

    /// <summary>True if the transaction can have caused its deletions.</summary>
    public bool MayBeSaved => IsSaved || _reasons.Values.Any(_transaction.Device.IsOwnRejection);

    private IEnumerable<OrderChange> Written => _transaction.Changes.Where(change => !change.IsRemoval);

    public string[] Judge() => [.. IsSaved ? IsAppliedOnce() : IsRejectedAsAWhole(), .. ReachesOnlyItsRows(), .. GivesANewOrderItsOutcome()];

    private IEnumerable<string> IsAppliedOnce()
    {
        foreach (var change in Written.Where(change => _applied[change].Count() != 1)) yield return $"has applied '{change}' {_applied[change].Count()} times";
        foreach (var change in _transaction.Changes.Where(change => change.IsRemoval && Exists(change.Row))) yield return $"is applied without '{change}'";
        if (_reasons.Values.FirstOrDefault(reason => !_transaction.Device.IsOwnRejection(reason)) is { } other) yield return $"is also rejected: {other}";
    }

    // A device need not list the removal of a row that is gone anyway.
    private IEnumerable<string> IsRejectedAsAWhole()
    {
        foreach (var change in _transaction.Changes.Where(change => !_reasons.ContainsKey(change) && (!change.IsRemoval || Exists(change.Row))))
            yield return $"has neither applied nor rejected '{change}'";
        if (_reasons.Values.Distinct().Count() > 1) yield return $"has several reasons: {string.Join(" ", _reasons.Values)}";
    }

    private IEnumerable<string> ReachesOnlyItsRows()
    {
        foreach (var (change, audit) in _applied.SelectMany(audits => audits, (audits, audit) => (audits.Key, audit)))
        {
            bool isItsRow = audit.Name == change.Row && audit.WorkerId == _transaction.Device.Worker && (audit.Parent ?? audit.Name) == _transaction.Order;
            if (!isItsRow) yield return $"reached {audit}";
            // After a refusal, a later edit replaces the value that the refused one saw.
            bool isSeen = _earlierChanges.Append(change).Any(edit => edit.Row == change.Row && edit.Seen == audit.Before);
            if (!isSeen) yield return $"overwrote '{audit.Before}', which the device never saw";
        }
    }

    // Without this rule, a server that refuses everything would pass, and so would one that refuses a number of its own choice.
    private IEnumerable<string> GivesANewOrderItsOutcome()
    {
        string? reason = IsSaved ? null : _reasons.Values.FirstOrDefault();
        if (_transaction.AddsOrder && reason != _transaction.Reason) yield return $"has the reason '{reason}' instead of '{_transaction.Reason}'";
    }

    private bool Exists(string row) => _audits.FindLast(audit => audit.Name == row) is { After: not null };

    private static bool Lists(RejectedRow row, OrderChange change) =>
        row.Key == change.Key && (row.Item is { } item ? item.TryGetProperty("notes", out var notes) && notes.GetString() == change.Notes : change.IsRemoval);
}

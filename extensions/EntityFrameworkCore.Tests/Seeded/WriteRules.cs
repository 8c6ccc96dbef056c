using System.Text.Json;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>The rules of the <see cref="Oracle"/> for one addition or edit. Each rule returns its faults.</summary>
internal sealed class WriteRules
{
    private readonly Device _device;
    private readonly Write _write;
    private readonly List<Audit> _audits, _applied;
    // The device's writes of this column, up to this one.
    private readonly List<Write> _edits;
    private readonly string? _reason;

    public WriteRules(Device device, Write write, List<Audit> audits, IReadOnlyList<RejectedRow> rejected)
    {
        int number = Script.NumberOf(write.Value);
        (_device, _write, _audits) = (device, write, audits);
        _applied = audits.FindAll(audit => WriteOf(audit) == number);
        _edits = device.Writes.FindAll(other => other.Row == write.Row && other.Column == write.Column && Script.NumberOf(other.Value) <= number);
        _reason = rejected.FirstOrDefault(row => row.Item is { } item && WriteOf(item, device) == number)?.Reason;
    }

    public string[] Judge() =>
        [.. IsAppliedOnceOrRejected(), .. ReachesOnlyItsRow(), .. ReplacesOnlySeenValues(), .. MergesAsOneEdit(), .. IsRejectedOnlyForItsValue()];

    private IEnumerable<string> IsAppliedOnceOrRejected()
    {
        if (_applied.Count > 1) yield return $"is applied {_applied.Count} times";
        if (_applied.Count == 0 && _reason is null) yield return "is neither applied nor rejected";
        if (_applied.Count > 0 && _reason is not null && !_device.IsOwnRejection(_reason)) yield return $"is applied, and also rejected: {_reason}";
    }

    private IEnumerable<string> ReachesOnlyItsRow()
    {
        if (_applied.Exists(audit => audit.WorkerId != _device.Worker)) yield return "changed another worker's row";
        if (_applied.Find(audit => audit.Name != _write.Row) is { } other) yield return $"reached the row {other.Name}";
        var insertion = _audits.Find(audit => audit.Name == _write.Row && audit.Before is null);
        if (_write.Parent is not null && insertion is not null && insertion.Parent != _write.Parent) yield return $"reached the job {insertion.Parent}";
    }

    private IEnumerable<string> ReplacesOnlySeenValues()
    {
        foreach (var audit in _applied.Where(audit => audit.Before is not null && !IsAppended(audit)))
        {
            // After a refusal, a later edit replaces the value that the refused one saw.
            if (!_edits.Exists(edit => edit.Seen == audit.Before || ReplacesDraft(audit, edit.Seen)))
                yield return $"overwrote '{audit.Before}', which the device never saw";
        }
    }

    private IEnumerable<string> MergesAsOneEdit()
    {
        if (_edits is not [.., var draft, _] || _write.Seen != draft.Value) yield break;
        if (_applied.Exists(audit => IsAppended(audit) && audit.Before!.EndsWith($" {draft.Value}", StringComparison.Ordinal)))
            yield return $"is merged beside its own draft {draft.Value}";
    }

    // Without this rule, a server that refuses everything would pass. It also covers the writes after a bad value, and those before an import.
    private IEnumerable<string> IsRejectedOnlyForItsValue()
    {
        bool isToOwnJob = _write.Parent == _device.OwnJob || (_write.Row == _device.OwnJob && FollowsOwnEdits());
        if (!isToOwnJob || _reason is null || _reason == BadValue.Of(_write.Value)?.Reason) yield break;
        if (_device.HasOwnJobLeft && _device.IsOwnRejection(_reason)) yield break;
        // A limit: in a new copy, a device takes its own value from before a crash for the server's, and its next edit is a conflict.
        if (_device.IsHistoryForgotten && _reason.EndsWith("was changed meanwhile.", StringComparison.Ordinal)) yield break;
        yield return $"is rejected, although nobody else wrote to its row: {_reason}";
    }

    private bool FollowsOwnEdits()
    {
        string? stored = _edits[0].Seen;
        foreach (var edit in _edits)
        {
            if (edit.Seen != stored && BadValue.Of(edit.Seen) is null) return false;
            if (BadValue.Of(edit.Value) is null) stored = edit.Value;
        }
        return true;
    }

    private bool IsAppended(Audit audit) => audit.After == $"{audit.Before} {_write.Value}";

    private bool ReplacesDraft(Audit audit, string? draft) =>
        audit.Before!.Split(' ') is [_, .., var last] words && last == draft && audit.After == $"{string.Join(' ', words[..^1])} {_write.Value}";

    // An update ends with the written value, also after a merge. An edit of a refused addition inserts the whole row, and is its newest value.
    private static int? WriteOf(Audit audit) =>
        audit.After?.Split(' ').Select(Script.NumberOf) is not { } numbers ? null : audit.Before is null ? numbers.Max() : numbers.Last();

    // A rejected write lists the whole row, in which it is the device's newest value.
    private static int WriteOf(JsonElement item, Device device)
    {
        var values = item.EnumerateObject().SelectMany(property => property.Value.ToString().Split(' '));
        return values.Intersect(device.Writes.Select(write => write.Value)).Select(Script.NumberOf).DefaultIfEmpty().Max();
    }
}

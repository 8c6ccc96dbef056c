using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Marks the replays that replace a value which their author has never seen. Source: docs/protocol/checks.md#one-call-for-each-write.</summary>
/// <remarks>
/// <para>
/// The server takes the value below an entry for the one that its author saw. But a replay can follow more entries than its original did:
/// the copied items of a new generation, or the grant of a new key. And a dropped write can uncover a value that had lost a conflict with it.
/// </para>
/// <para>
/// Pass each original to <see cref="Mark"/>, also a refused one. The result depends only on the original's ancestors,
/// so a window that is written again gets the same marks.
/// </para>
/// </remarks>
/// <param name="source">The object with the originals.</param>
/// <param name="writer">The writer of the replays.</param>
internal sealed class UnseenValues(ReplicatedObject source, ReplayWriter writer)
{
    // For each field that an original has written, the value below its replay. It is null if the author has not seen that value.
    private readonly Dictionary<(ContentHash Original, string Field), Literal?> _seen = [];

    /// <summary>Returns an original's intent, with <see cref="ItemPut.ReplacesUnseen"/> set for a replay at the writer's present version.</summary>
    public WriteIntent Mark(int original, WriteIntent intent)
    {
        if (intent is ItemRemoval removal) return removal with { FollowsOwnAddition = WasSeenEarlier(original, MainFieldOf(removal), ItemJson.Absent) };
        if (intent is not ItemPut put || writer.Target is not ReplicatedRecord target) return intent;
        var below = ItemHistory.FieldsOf(target, target.View(writer.At), put.Key);
        bool wasMarked = WriteIds.HasUnseenMark(source.Scope.PayloadOf(original));
        bool replacesUnseen = wasMarked;
        if (below.Itself is null)
        {
            // An edit becomes an addition. That is what its author wants only if her own addition was refused.
            replacesUnseen = !Note(MainFieldOf(put), ItemJson.Absent, put.Edit is null);
        }
        else if (put.Edit is null) replacesUnseen = true;
        else
        {
            foreach (var (name, written) in put.Edit.Properties.Entries)
            {
                var value = below.ValueOf(name);
                bool isSeen = Note(ItemLayout.Field(put.Key, name), value, AreSame(value, put.Before!.Properties[name]));
                replacesUnseen |= !isSeen && (put.IsOfRow || !AreSame(value, written));
            }
        }
        return replacesUnseen ? put with { ReplacesUnseen = true } : put;

        bool Note(string field, Literal value, bool wasShown)
        {
            bool isSeen = !wasMarked && (wasShown || WasSeenEarlier(original, field, value));
            _seen[(source.Scope.Log.HashOf(original), field)] = isSeen ? value : null;
            return isSeen;
        }
    }

    // If the author's previous write of a field is dropped, the value that she saw before that write is back.
    private bool WasSeenEarlier(int original, string field, Literal value)
    {
        var log = source.Scope.Log;
        var previous = ((ReplicatedRecord)source).View(log.VersionOf(log.PrevOf(original))).Candidates(field);
        return previous.Any(write => value.Equals(_seen.GetValueOrDefault((write.Entry, field))));
    }

    private static string MainFieldOf(WriteIntent intent) => ItemLayout.Field(intent.Key, "");

    private static bool AreSame(Literal value, Literal? other) => ValueMerge.IsEmpty(value) ? other is null || ValueMerge.IsEmpty(other) : value.Equals(other);
}

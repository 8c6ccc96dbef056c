using System.Numerics;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Register;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Translates the SQL edits of a counter, register or text into the operations and preconditions of a transaction.
/// The object is a member of a space.
/// </summary>
/// <param name="member">The object in the space.</param>
/// <param name="shown">The contents of the space at the version that the row shows.</param>
internal sealed class MemberValueEdits(SpaceMember member, SpaceSnapshot shown)
{
    // The object's expected value. At first this is the value in the row. Each translated edit updates it.
    private Literal? _value = shown.ValueOf(member);
    private bool _hasConflict = shown.PlainOf(member) is RegisterView { Candidates: var candidates } && Conflict.IsAmong(candidates);

    /// <summary>Returns the reason why the value cannot be written; null if it can.</summary>
    public string? RefusalReason(Literal written)
    {
        try
        {
            if (member is CounterMember) ValueEdits.Difference(Total, written);
            return null;
        }
        catch (HhsException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>Adds the operations that write the value to a transaction, and returns their preconditions.</summary>
    public IReadOnlyList<Requirement> Write(Literal written, Transaction transaction)
    {
        var before = _value;
        switch (member)
        {
            case CounterMember counter:
                long increment = ValueEdits.Difference(Total, written);
                if (increment == 0) return [];
                _value = (Total + increment).ToString(System.Globalization.CultureInfo.InvariantCulture);
                transaction.Increment(counter, increment);
                // Concurrent changes to a counter do not conflict.
                // But if Ann and Bob each lower a stock from 1 to 0, the total would become -1.
                // So if a decrement ends at zero or above in the table, require the same of the real total.
                return increment < 0 && Total.Sign >= 0 ? [counter.AtLeast(-(BigInteger)increment)] : [];
            case TextMember text:
                string old = ValueEdits.TextOf(before!), now = ValueEdits.TextOf(written);
                var (start, removed, added) = RunEdits.DifferingRange(old, now);
                if (removed > 0) transaction.Delete(text, start, removed);
                if (added > 0) transaction.Insert(text, start, now.Substring(start, added));
                _value = now;
                return [text.Length(old.Length, old.Length), .. removed > 0 ? [text.GoesOn(start, old.Substring(start, removed))] : (Requirement[])[]];
            default:
                var register = (RegisterMember)member;
                _value = written.Equals(ItemJson.Absent) ? null : CellValue.ConvertLike(before, written);
                if (_value is null) transaction.Clear(register);
                else transaction.Set(register, _value);
                if (!_hasConflict) return [before is null ? register.IsAbsent() : register.Is(before)];
                _hasConflict = false;
                return [];
        }
    }

    private BigInteger Total => BigInteger.Parse(ValueEdits.TextOf(_value!), System.Globalization.CultureInfo.InvariantCulture);
}

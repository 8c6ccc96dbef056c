using System.Numerics;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;
using Hhs.Model.Parts;
using Hhs.Model.Types;
using Hhs.Model.Types.Register;

namespace Hhs.Sql.Kept;

/// <summary>Translates the edits of a counter, register or text in a space into operations and preconditions.</summary>
/// <param name="member">The object in the space.</param>
/// <param name="shown">The contents of the space at the version that the row shows.</param>
internal sealed class MemberValue(SpaceMember member, SpaceSnapshot shown)
{
    private Literal? _held = shown.ValueOf(member);   // The current value, which each transaction updates.
    private bool _isDisputed = shown.PlainOf(member) is RegisterView { Candidates: var candidates } && Conflict.IsAmong(candidates);

    /// <summary>Returns the reason why the value cannot be written; null if it can.</summary>
    public string? WhyNot(Literal written)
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
    public IReadOnlyList<Requirement> Write(Literal written, Transaction to)
    {
        var before = _held;
        switch (member)
        {
            case CounterMember counter:
                long more = ValueEdits.Difference(Total, written);
                if (more == 0) return [];
                _held = (Total + more).ToString(System.Globalization.CultureInfo.InvariantCulture);
                to.Increment(counter, more);
                // Concurrent increments and decrements are allowed. But if this decrement left the row at zero or above, the real total must cover it.
                return more < 0 && Total.Sign >= 0 ? [counter.AtLeast(-(BigInteger)more)] : [];
            case TextMember text:
                string old = ValueEdits.TextOf(before!), now = ValueEdits.TextOf(written);
                var (start, removed, added) = RunEdits.Between(old, now);
                if (removed > 0) to.Delete(text, start, removed);
                if (added > 0) to.Insert(text, start, now.Substring(start, added));
                _held = now;
                return [text.Length(old.Length, old.Length), .. removed > 0 ? [text.GoesOn(start, old.Substring(start, removed))] : (Requirement[])[]];
            default:
                var register = (RegisterMember)member;
                _held = written.Equals(ItemJson.Absent) ? null : CellValue.Like(before, written);
                if (_held is null) to.Clear(register);
                else to.Set(register, _held);
                if (!_isDisputed) return [before is null ? register.IsAbsent() : register.Is(before)];
                _isDisputed = false;
                return [];
        }
    }

    private BigInteger Total => BigInteger.Parse(ValueEdits.TextOf(_held!), System.Globalization.CultureInfo.InvariantCulture);
}

using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Chooses the rolled-back transactions that this device shows for review.</summary>
/// <remarks>
/// A removed writer can back-date transactions forever. Those are shown on the device that wrote them, because its user may be honest.
/// A space without rules also shows them to the users who may retry or dismiss them.
/// </remarks>
/// <param name="settled">The version of the space.</param>
internal sealed class SpaceReview(Settlement settled)
{
    private readonly ReplicatedSpace _space = settled.Space;

    /// <summary>The transactions in the settled order. In a group, those of this device's person come first.</summary>
    public IEnumerable<int> Entries
    {
        get
        {
            var shown = settled.State.Open.OrderBy(open => open.Value).Select(open => open.Key).Except(Hidden);
            return GroupSpace.Of(_space)?.OwnFirst(shown) ?? shown;
        }
    }

    /// <summary>Returns a part of <see cref="Entries"/>, with or without the transactions that were written with <see cref="OnConflict.Void"/>.</summary>
    public IEnumerable<int> Page(int skip, int most, bool includesVoid) =>
        Entries.Where(entry => includesVoid || IsReviewed(entry)).Skip(skip).Take(most);

    /// <summary>The number of <see cref="Entries"/>.</summary>
    public int Count => settled.OpenCount - Hidden.Count(settled.State.Open.ContainsKey);

    /// <summary>Returns true if another device wrote the entry without the right to.</summary>
    public bool IsUnwanted(int entry)
    {
        if (!settled.State.Unauthorized.TryGetValue(entry, out string? device)) return false;
        // A server passes on only the writes that it has accepted.
        return device != OwnDevice && !ServedSpace.IsServed(_space.Create);
    }

    // New rules have the fate of a void transaction, although their author has not chosen that.
    private bool IsReviewed(int entry) => settled.Find(entry)!.Verdict.Fate == Fate.Pending || GroupSpace.Of(_space)?.EntryAt(entry) is Amendment;

    private IEnumerable<int> Hidden =>
        Unwanted.Union(CounterStarts.RolledBackIn(settled)).Union(RefusedTyping.In(settled).SelectMany(typing => typing.Entries.Skip(1)));

    private IEnumerable<int> Unwanted => settled.State.Unauthorized.IsEmpty || MayResolveAll() ? [] : settled.State.Unauthorized.Keys.Where(IsUnwanted);

    private string? OwnDevice =>
        field ??= (_space.Scope.ExternalPermissions as DecryptedContents)?.WritingDevice?.Invoke() ?? _space.Scope.Reader?.ToString();

    private bool MayResolveAll()
    {
        if (_space.Format.Authority is not { } authority || OwnDevice is not { } own) return false;
        if (_space.Create.IsCreator(own)) return true;
        return _space.Create.Requires.TryGetValue("resolve", out string? capability) && authority.Has(own, capability, settled.Version, settled.Version);
    }
}

using Hhs.Actors.Node;
using Hhs.Actors.Spaces;

namespace Hhs.Actors.Collections;

/// <summary>An end-to-end encrypted space of maps, whose rules every member's device enforces.</summary>
/// <remarks>
/// <para>
/// A change that breaks a rule throws a <see cref="TransactionRefusedException"/>, whose message is the rule's reason.
/// A change that breaks a rule only after concurrent changes have arrived is rolled back, and appears in the review.
/// </para>
/// <para>
/// To list and remove people, use <see cref="IReplicatedSpace{T}.ObjectAsync"/>.
/// Until a joined space and its key have arrived, streams wait, and other calls throw an <see cref="HhsException"/> that says what is missing.
/// Source: docs/reference/rules.md.
/// </para>
/// </remarks>
/// <typeparam name="T">
/// A class whose constructor takes maps of the rules, by their exact names: <c>record Town(MapMember&lt;Post&gt; Posts)</c>.
/// The properties of items are stored in camelCase.
/// </typeparam>
public interface IRuledSpace<T> : IReplicatedSpace<T> where T : class
{
    /// <summary>Returns one map for single items, queries, live lists and change streams, which all follow rollbacks: <c>Map(t => t.Posts)</c>.</summary>
    /// <remarks>
    /// Each write of an item is a transaction of its own, which waits in the review if it is rolled back. A map has no conflicts.
    /// Its calls for invitations, joining, permissions, authors and its record throw <see cref="NotSupportedException"/>.
    /// </remarks>
    IReplicatedMap<TItem> Map<TItem>(Func<T, MapMember<TItem>> map) where TItem : notnull;

    /// <summary>Returns your id as the rules see it in <c>author</c>. It is the same on all your devices.</summary>
    Task<string> AuthorAsync(CancellationToken cancel = default);

    /// <inheritdoc cref="ObjectHandle.InviteAsync(MemberRight, int, TimeSpan?, CancellationToken)"/>
    Task<string> InviteAsync(MemberRight right, int uses = 1, TimeSpan? expires = null, CancellationToken cancel = default);

    /// <summary>Returns the present text of the rules.</summary>
    Task<string> RulesAsync(CancellationToken cancel = default);

    /// <summary>Replaces the rules, if their present <c>amend</c> allows it. Existing items are not judged again.</summary>
    /// <param name="rules">The new text.</param>
    /// <param name="key">The value that <c>amend</c> sees as <c>key</c>, such as the key of a proposal.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="TransactionRefusedException">The present rules do not allow it.</exception>
    /// <exception cref="HhsException">The new text has a mistake.</exception>
    Task<TransactionOutcome> SetRulesAsync(string rules, string? key = null, CancellationToken cancel = default);

    /// <summary>Returns the reason why a transaction would be refused now, or null if it is allowed. It writes nothing, so use it to hide a button.</summary>
    /// <exception cref="HhsException">The transaction is empty or malformed.</exception>
    Task<string?> WhyRefusedAsync(Action<T, Transaction> build, CancellationToken cancel = default);

    /// <summary>Reads all maps with only the final transactions, which cannot be rolled back. Trust a payment only when it shows here.</summary>
    Task<TResult> ReadFinalAsync<TResult>(Func<T, SpaceSnapshot, TResult> read, CancellationToken cancel = default);

    /// <summary>Returns the items of one map with only the final transactions. Items that cannot be deserialized are omitted.</summary>
    Task<IReadOnlyDictionary<string, TItem>> ReadFinalAsync<TItem>(Func<T, MapMember<TItem>> map, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>Returns true if an item, or its absence, is the same with only the final transactions.</summary>
    /// <remarks>It is false if your last write of the item was rolled back, unless you have dismissed that write and the item exists.</remarks>
    Task<bool> IsFinalAsync<TItem>(Func<T, MapMember<TItem>> map, string key, CancellationToken cancel = default) where TItem : notnull;

    /// <summary>Returns the device that makes transactions final, and how many are waiting for it. At first, it is the creating device.</summary>
    Task<SealerStatus> SealerAsync(CancellationToken cancel = default);

    /// <summary>Makes a device the sealer, for example after the former one was lost.</summary>
    /// <remarks>
    /// The former sealer's seals that have not arrived here stop counting. So the call first syncs with the peers that it can reach.
    /// Without a peer, it warns, and the new sealer seals only after a sync.
    /// </remarks>
    /// <param name="words">The recovery phrase of an owner, or null for the phrase that is still stored on this device.</param>
    /// <param name="device">The key id of a member's device, from <see cref="ObjectMember.Devices"/>, or null for this device.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">
    /// The phrase is mistyped or not an owner's, the device may not write, or this device cannot decrypt some entries of the sealer yet.
    /// </exception>
    Task AppointSealerAsync(string? words = null, KeyId? device = null, CancellationToken cancel = default);

    /// <summary>Works like <see cref="AppointSealerAsync"/>, even if this device cannot decrypt some entries of the sealer.</summary>
    /// <remarks>The changes that those entries have made final can be rolled back. Use it only if no member will ever send the key.</remarks>
    /// <inheritdoc cref="AppointSealerAsync" path="/param"/>
    Task ForceAppointSealerAsync(string? words = null, KeyId? device = null, CancellationToken cancel = default) =>
        throw new NotSupportedException("this space does not implement ForceAppointSealerAsync");
}

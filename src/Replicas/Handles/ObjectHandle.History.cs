using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

// Who wrote what, and when. Source: docs/history.md.
public sealed partial class ObjectHandle
{
    /// <summary>The latest changes, the latest first: when, by whom, and the versions before and after each. Rejected writes are left out.</summary>
    /// <remarks>One answer has the whole changes among 10,000 entries, or more. For earlier ones ask at the last <see cref="HistoryChange.Before"/>.</remarks>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or the version is not.</exception>
    public Task<IReadOnlyList<HistoryChange>> HistoryAsync(Position? at = null, CancellationToken cancel = default) =>
        AskOfHistoryAsync<IReadOnlyList<HistoryChange>>(now => new HistoryMessages.GetChanges(now), at, cancel);

    /// <summary>The difference of two versions, in the form in which the type tells its changes.</summary>
    /// <param name="from">The old version, such as <see cref="HistoryChange.Before"/>. It can also be the later one.</param>
    /// <param name="to">The new version.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">Only a part of the object is here, or a version is not.</exception>
    public async Task<ObjectDelta> CompareAsync(Position from, Position to, CancellationToken cancel = default) =>
        (await CompareAsync<ObjectDelta>(new HistoryMessages.Difference(), from, to, cancel).ConfigureAwait(false))! with { Version = to };

    /// <summary>The same in another form; null where that has nothing to tell.</summary>
    internal async Task<T?> CompareAsync<T>(IObjectDelta delta, Position from, Position to, CancellationToken cancel = default) where T : class
    {
        var (since, end) = (new ObjectMessages.Since(Whole(delta), Given.NotNull(from)), Given.NotNull(to));
        await RequireHistoryAsync(cancel).ConfigureAwait(false);
        return (T?)(await RootHandle.AskAsync<ObjectMessages.Changed>(since, end, cancel).ConfigureAwait(false)).Change;
    }

    /// <summary>The change that has an entry, up to that entry: so it is what was listed, also if more has been written since.</summary>
    /// <param name="entry">The entry's hash, or its first 6 or more characters.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">No change has such an entry, several entries begin so, or only a part of the object is here.</exception>
    internal async Task<HistoryChange> FindChangeAsync(string entry, CancellationToken cancel = default)
    {
        if (entry.Length < EntryUnitsMin) throw Refusal($"is too short: give at least {EntryUnitsMin} characters of an entry");
        var found = await AskOfHistoryAsync<ContentHash[]>(_ => new HistoryMessages.FindEntries(entry), null, cancel).ConfigureAwait(false);
        if (found is not [var last]) throw Refusal(found is [] ? NotInHistory : "begins several entries: give more characters");
        IObjectQuery UpToIt(long now) => new HistoryMessages.GetChanges(now) { UpTo = last };
        for (Position? at = null; ;)
        {
            var changes = await AskOfHistoryAsync<IReadOnlyList<HistoryChange>>(UpToIt, at, cancel).ConfigureAwait(false);
            if (changes.Count == 0) throw Refusal(NotInHistory);
            if (changes[0].Last == last) return changes[0];
            at = changes[^1].Before;
        }

        HhsException Refusal(string why) => new(new(RejectCode.InvalidOperation, $"'{Reject.Excerpt(entry)}' {why}"));
    }

    /// <summary>Asks a question of <see cref="HistoryMessages"/>, which is made of the time now.</summary>
    internal async Task<T> AskOfHistoryAsync<T>(Func<long, IObjectQuery> query, Position? at, CancellationToken cancel)
    {
        await RequireHistoryAsync(cancel).ConfigureAwait(false);
        return await AskAsync<T>(query(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()), at, cancel).ConfigureAwait(false);
    }

    // Otherwise a part would say that it lacks a version, and a stranger to a private object would hear that nothing differs.
    private async Task RequireHistoryAsync(CancellationToken cancel)
    {
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        var status = await StatusAsync(cancel).ConfigureAwait(false);
        if (status.Part is not null) throw new HhsException(HistoryMessages.OnlyPart);
        if (status.TypeId == SealedType.Id) throw new HhsException(LocalObject.NotForUs);
    }

    private const int EntryUnitsMin = 6;
    private const string NotInHistory = "is no entry of a change in the object's history";
}

using System.Data.Common;
using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;

namespace Hhs.Sql.Kept;

/// <summary>Tables that show members of a space, all at one version: no part of a transaction is seen without the rest.</summary>
/// <param name="database">Where they are.</param>
/// <param name="notes">What is said of them there.</param>
/// <param name="source">The space.</param>
/// <param name="author">Who writes what is edited there.</param>
internal sealed class KeptSpace(TablesDatabase database, IReadOnlyList<TableNote> notes, ObjectHandle source, KeyId author)
{
    private readonly SpaceHandle _space = new(source, null);
    private readonly Position? _shown = notes.FirstOrDefault(note => note.Version is not null)?.Version;
    private ILookup<string, string> _edited = Array.Empty<string>().ToLookup(key => key);   // keys of rows, by their tables

    /// <summary>Brings in what has changed; answers what is to be said of the tables from now on.</summary>
    /// <exception cref="HhsException">The space cannot be read, or lacks the version that the tables show.</exception>
    /// <exception cref="DbException">Something that people have added to a table stands against it.</exception>
    public async Task<IReadOnlyList<TableNote>> FollowAsync(CancellationToken cancel)
    {
        var (change, at) = await SinceAsync(_shown, cancel).ConfigureAwait(false);
        await TellLostAsync(change, cancel).ConfigureAwait(false);
        bool IsChanged(TableNote note) => note.Version is null || _edited.Contains(note.Name) || change?.Members.Contains(note.Part!.Value) == true;
        var changed = await MembersAsync(at, notes.Where(IsChanged), cancel).ConfigureAwait(false);
        if (changed.Count == 0) return [.. notes.Select(note => note with { Version = at, Trouble = null })];
        var now = await _space.ReadAtAsync(at, [.. changed.Values], cancel).ConfigureAwait(false);
        var before = _shown is null ? null : await _space.ReadAtAsync(_shown, [.. changed.Values], cancel).ConfigureAwait(false);
        var then = new List<TableNote>();
        foreach (var note in notes)
        {
            then.Add(!changed.TryGetValue(note.Name, out var member) ? note with { Version = at, Trouble = null }
                : MemberRows.Of(member, now, before, _edited[note.Name]) is not { } rows
                ? new KeptTable(database, note).Show(MemberRows.ValueOf(now, member), at)
                : await new KeptTable(database, Begun(note, rows)).FollowAsync(rows, at, cancel).ConfigureAwait(false));
        }
        return then;
    }

    /// <summary>Writes what people have edited there to the space; answers what is to be said of the tables from now on.</summary>
    /// <exception cref="HhsException">It cannot be stored now.</exception>
    public async Task<IReadOnlyList<TableNote>> TakeAsync(CancellationToken cancel)
    {
        var shown = _shown ?? (await source.StatusAsync(cancel).ConfigureAwait(false)).Frontier;
        var edits = notes.SelectMany(note => Edits.Of(database, note, all: true)).ToList();
        var names = edits.Select(edit => edit.Table).ToHashSet(StringComparer.Ordinal);
        names.UnionWith(notes.Where(note => names.Contains(note.Name)).SelectMany(note => note.References).Select(reference => reference.Target).ToList());
        var of = notes.Where(note => names.Contains(note.Name)).ToList();
        var members = await MembersAsync(shown, of, cancel).ConfigureAwait(false);
        var then = await _space.ReadAtAsync(shown, [.. members.Values], cancel).ConfigureAwait(false);
        var edited = of.ToDictionary(note => note.Name, note => new MemberEdits(note, members[note.Name], then));
        var (change, _) = await SinceAsync(shown, cancel).ConfigureAwait(false);
        var entries = (change?.Fates ?? []).Where(fate => fate.After is not null).Select(fate => fate.Entry);
        var known = new HashSet<string>(StringComparer.Ordinal);
        await foreach (var (_, payload) in PayloadsAsync(entries, cancel).ConfigureAwait(false))
            if (payload.Text(GuardedObject.Nonce) is { } nonce && nonce.StartsWith(SpaceEdits.Mark, StringComparison.Ordinal)) known.Add(nonce);
        var taken = new SpaceEdits(_space, edited);
        await taken.WriteAsync(edits, known, cancel).ConfigureAwait(false);
        Edits.Settle(database, edits, taken.Refused);
        foreach (var note in notes) Edits.Finish(database.Connection, note.Name, all: true);
        _edited = edits.ToLookup(edit => edit.Table, edit => edit.Key);
        return await FollowAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Writes the rows that are not as the space held them at the version that the tables show; answers how many those were of each.</summary>
    public async Task<IReadOnlyList<(string Table, int Rows)>> CheckAsync(CancellationToken cancel)
    {
        var members = await MembersAsync(_shown!, notes, cancel).ConfigureAwait(false);
        var then = await _space.ReadAtAsync(_shown!, [.. members.Values], cancel).ConfigureAwait(false);
        var differ = new List<(string, int)>();
        foreach (var note in notes)
        {
            var table = new KeptTable(database, note);
            if (MemberRows.Of(members[note.Name], then) is { } rows) await table.CheckAsync(rows, cancel).ConfigureAwait(false);
            else table.Show(MemberRows.ValueOf(then, members[note.Name]), _shown!);
            differ.Add((note.Name, table.Changed));
        }
        return differ;
    }

    // What was taken, and has lost to what others wrote at the same time.
    private async Task TellLostAsync(SpaceDelta? change, CancellationToken cancel)
    {
        // What has lost can win in the end, when more is heard of.
        foreach (var back in (change?.Fates ?? []).Where(fate => fate is { Before.IsLive: false, After.IsLive: true }))
            Edits.Restore(database, back.Entry.ToString());
        var lost = (change?.Fates ?? []).Where(fate => fate is { After.IsLive: false } && fate.Before?.IsLive != false).Select(fate => fate.Entry);
        await foreach (var (entry, payload) in PayloadsAsync(lost, cancel).ConfigureAwait(false))
        {
            bool isOurs = payload.Text(SignedPayload.Author) == author.ToString();
            if (!isOurs || payload.Text(GuardedObject.Nonce)?.StartsWith(SpaceEdits.Mark, StringComparison.Ordinal) != true) continue;
            var account = await _space.ExplainAsync(entry, cancel).ConfigureAwait(false);
            string why = SpaceText.Reason(account, id => notes.FirstOrDefault(note => note.Part.ToString() == id)?.Name ?? id);
            if (account is { Verdict.Reason: SettledReason.ConditionFails, Winners.First: [var first, ..] })
            {
                var winner = await _space.ExplainAsync(first, cancel).ConfigureAwait(false);
                why = $"{winner.Author} was first: {string.Join("; ", winner.Operations.Select(each => SpaceText.Operation(each.Member.Name, each.Payload)))}";
            }
            foreach (var row in account.Operations.SelectMany(RowsOf).Distinct())
                Edits.Refuse(database, new("", row.What, row.Key, []) { Table = row.Table, Together = entry.ToString() }, why, EditFate.Lost);
        }
    }

    private IEnumerable<(string Table, string Key, string What)> RowsOf((MemberDefinition Member, Literal.Map Payload) done)
    {
        if (notes.FirstOrDefault(note => note.Part == done.Member.Id)?.Name is not { } table) return [];
        string what = done.Payload.Text("action") is "remove" or "delete" ? "delete" : "write";
        return done.Member.Type.TypeId != RecordType.Id ? [(table, "", what)]
            : RecordPayloads.FieldsOf(done.Payload).Select(field => (table, StoredItem.Of(field).Key ?? field, what));
    }

    private async Task<(SpaceDelta? Change, Position At)> SinceAsync(Position? shown, CancellationToken cancel)
    {
        if (shown is null) return (null, (await source.StatusAsync(cancel).ConfigureAwait(false)).Frontier);
        var since = new ObjectMessages.Since(new ObjectMessages.Changes(), shown);
        var (change, at) = await source.AskAsync<ObjectMessages.Changed>(since, null, cancel).ConfigureAwait(false);
        return (change as SpaceDelta, at);
    }

    private async IAsyncEnumerable<(ContentHash Entry, Literal.Map Payload)> PayloadsAsync(
        IEnumerable<ContentHash> entries, [EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var some in entries.Chunk(PayloadsAtOnce))
        {
            var payloads = await source.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations(some), null, cancel).ConfigureAwait(false);
            foreach (var (entry, payload) in some.Zip(payloads)) if (payload is Literal.Map map) yield return (entry, map);
        }
    }

    // By the names of their tables.
    private async Task<IReadOnlyDictionary<string, SpaceMember>> MembersAsync(Position at, IEnumerable<TableNote> of, CancellationToken cancel)
    {
        var members = (await _space.At(at).MembersAsync(cancel).ConfigureAwait(false)).ToDictionary(member => member.Id);
        return of.ToDictionary(note => note.Name, note => members.GetValueOrDefault(note.Part!.Value) ?? new(note.Part.Value, note.Name, ""));
    }

    // One that was empty gets its columns from the first row that comes; until then people can write that.
    private TableNote Begun(TableNote note, MemberRows rows)
    {
        if (!rows.AreFirst) return note;
        var columns = new TableColumns(database.NameOf, note.Columns);
        if (rows.AreNone && note.Columns.Count == 0)
            columns.Open([.. ((IObjectRows)rows).Columns, TableColumns.Value], ColumnValues.Texts);
        return note with { Version = null, Columns = columns.All };
    }

    private const int PayloadsAtOnce = 1_000;
}

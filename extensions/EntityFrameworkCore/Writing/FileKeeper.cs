using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Keeps the files that rows refer to, and decides which files a device may put into a row.</summary>
/// <remarks>
/// <para>
/// The core deletes a file that no collection names, but a row can be in no scope's map. So one more map has the ids of the rows' files as its keys.
/// An id alone keeps a file, but neither shares nor decrypts it.
/// </para>
/// <para>The server's own writes share a file with the map's readers. So a row must never get a file that the writing user cannot read.</para>
/// </remarks>
internal sealed class FileKeeper(RowFamily family)
{
    private IReplicatedMap<KeptFile> Kept => field ??= family.Services.GetRequiredKeyedService<IReplicatedMaps<KeptFile>>(FamilyOf(family.Name))[MapKey];

    private AttachmentStore Store => field ??= family.Services.GetRequiredService<AttachmentStore>();

    private IEnumerable<RowTable> Tables => family.Tables.Where(table => table.Columns.Any(HasFiles));

    public static string FamilyOf(string rowFamily) => $"{rowFamily}-files";

    /// <summary>Returns the files in a column's value, including previews and references that are hidden in other fields.</summary>
    public static IEnumerable<Attachment> FilesIn(object? value) => value switch
    {
        Attachment file => Attachment.FindIn(file.ToLiteral()),
        IEnumerable<Attachment?> files => files.SelectMany(FilesIn),
        _ => [],
    };

    /// <summary>Returns true if each file is new to the server, was attached by the same user, or is in a row of the scope. It then keeps them.</summary>
    public async Task<bool> TryClaimAsync(DeviceWrite write, DbContext db, IEnumerable<Attachment> files)
    {
        var user = Hashes.Of(write.Change.UserId);
        foreach (var file in files)
        {
            var kept = await Kept.GetAsync(KeyOf(file), write.Cancel).ConfigureAwait(false);
            bool isOwn = kept is null ? await IsNewAsync(file, write.Cancel).ConfigureAwait(false) : kept.User == user;
            if (!isOwn && !await IsReadableAsync(write, db, file).ConfigureAwait(false)) return false;
            await Kept.PutAsync(KeyOf(file), new(isOwn ? user : kept?.User, family.UtcNow), write.Cancel).ConfigureAwait(false);
        }
        return true;
    }

    /// <summary>Lets all readers of a scope download files that its device has attached.</summary>
    /// <remarks>A file belongs to the map in which the core finds it first, which can be that of another scope with the same row.</remarks>
    public async Task ShareAsync(string scope, List<Attachment> files, CancellationToken cancel)
    {
        if (files.Count == 0) return;
        await family.Maps[scope].PutAsync(SharingKey, new JsonObject { ["files"] = JsonSerializer.SerializeToNode(files) }, cancel).ConfigureAwait(false);
        await family.Maps[scope].RemoveAsync(SharingKey, cancel).ConfigureAwait(false);
    }

    /// <summary>Keeps the files of all rows, and releases the others. Call it daily, and before a history is forgotten.</summary>
    public async Task KeepAsync(CancellationToken cancel)
    {
        if (!Tables.Any()) return;
        var kept = await Kept.ToDictionaryAsync(cancel).ConfigureAwait(false);
        var used = await UsedKeysAsync(cancel).ConfigureAwait(false);
        var missing = used.Where(key => !kept.ContainsKey(key)).ToDictionary(key => key, _ => new KeptFile(null, family.UtcNow));
        if (missing.Count > 0) await Kept.PutAsync(missing, cancel).ConfigureAwait(false);
        foreach (var (key, _) in kept.Where(file => !used.Contains(file.Key) && file.Value.Time < family.UtcNow - ClaimLifetime))
            await Kept.RemoveAsync(key, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the ids of the files that any row refers to.</summary>
    public async Task<HashSet<string>> UsedKeysAsync(CancellationToken cancel)
    {
        HashSet<string> keys = [];
        var session = family.OpenDb();
        await using (session.ConfigureAwait(false))
        {
            foreach (var (table, column) in Tables.SelectMany(table => table.Columns.Where(HasFiles).Select(column => (table, column))))
            {
                var query = ValuesMethod.MakeGenericMethod(table.EntityType.ClrType, column.Property.ClrType).Invoke(null, [session.Db, table, column.Path]);
                await foreach (object value in ((IAsyncEnumerable<object>)query!).WithCancellation(cancel).ConfigureAwait(false))
                    keys.UnionWith(FilesIn(value).Select(KeyOf));
            }
        }
        return keys;
    }

    /// <summary>Returns the ids of the files in the rows of a write's scope.</summary>
    public async Task<HashSet<string>> KeysInScopeAsync(DeviceWrite write, DbContext db)
    {
        List<RowData> rows = [];
        try
        {
            foreach (var table in Tables) rows.AddRange(await table.Queries.ReadAsync(db, [write.Scope], write.Cancel).ConfigureAwait(false));
        }
        // This reads more, but leaves out a row that cannot be read.
        catch (Exception error) when (RowLoader.IsAboutValue(error))
        {
            rows = (await RowReader.ReadAsync(family, db, [write.Scope], write.Cancel).ConfigureAwait(false))[write.Scope].Rows;
        }
        return [.. rows.SelectMany(row => row.Values).SelectMany(FilesIn).Select(KeyOf)];
    }

    // The core reports a reference with the size 0 as empty without looking, and fails for any other false size.
    private async Task<bool> IsNewAsync(Attachment file, CancellationToken cancel)
    {
        try
        {
            return file.Size > 0 && (await Store.StatusAsync(file, cancel).ConfigureAwait(false)).Here == 0;
        }
        catch (HhsException broken) when (broken.Why.Code == Model.RejectCode.BadCiphertext)
        {
            return false;
        }
    }

    // All empty files have the same id, so anybody may use it.
    private async Task<bool> IsReadableAsync(DeviceWrite write, DbContext db, Attachment file)
    {
        if (file.Size == 0 && file.Id == (await Store.AddAsync(Stream.Null, "empty", cancel: write.Cancel).ConfigureAwait(false)).Id) return true;
        var readable = write.Lookahead is { } lookahead ? lookahead.Files : await KeysInScopeAsync(write, db).ConfigureAwait(false);
        return readable?.Contains(KeyOf(file)) == true;
    }

    // A row that a global filter hides, such as a soft-deleted one, can come back.
    private static IAsyncEnumerable<TValue> ValuesOf<TEntity, TValue>(DbContext db, RowTable table, ColumnPath column)
        where TEntity : class where TValue : class
    {
        var row = Expression.Parameter(typeof(TEntity), "row");
        var read = Expression.Lambda<Func<TEntity, TValue>>(column.ReadFrom(row), row);
        return QueryParts.SetOf<TEntity>(db, table.EntityType).IgnoreQueryFilters().Select(read).Where(value => value != null).AsAsyncEnumerable();
    }

    private static bool HasFiles(RowColumn column) =>
        column.Property.ClrType == typeof(Attachment) || column.Property.ClrType.IsAssignableTo(typeof(IEnumerable<Attachment>));

    private static string KeyOf(Attachment file) => file.Id.ToString();

    private const string MapKey = "#kept";
    private const string SharingKey = "#files";
    // A file is claimed before its row is committed.
    private static readonly TimeSpan ClaimLifetime = TimeSpan.FromDays(1);
    private static readonly MethodInfo ValuesMethod = typeof(FileKeeper).GetMethod(nameof(ValuesOf), BindingFlags.Static | BindingFlags.NonPublic)!;
}

/// <summary>A file that a row refers to.</summary>
/// <param name="User">A hash of the user who attached the file, or null if the server did.</param>
/// <param name="Time">When the file was last put into a row by a device, or was first found in one.</param>
internal sealed record KeptFile(Guid? User, DateTime Time);

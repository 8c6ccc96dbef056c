using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a replicated record: named fields that hold values or nested objects.</summary>
public sealed class RecordHandle(ObjectHandle handle) : TypedHandle<RecordDelta>(handle)
{
    /// <summary>Returns a handle that reads and writes the record at the given version. See <see cref="ObjectHandle.At"/>.</summary>
    public RecordHandle At(Position version) => new(Object.At(version));

    /// <summary>Writes a field.</summary>
    public Task<ContentHash> SetAsync(string field, Literal value, CancellationToken cancel = default) => SetAsync([(field, value)], cancel);

    /// <summary>Writes 1 to 64 fields in one operation.</summary>
    public Task<ContentHash> SetAsync(params IReadOnlyList<(string Field, Literal Value)> fields) => SetAsync(fields, CancellationToken.None);

    /// <summary>Writes 1 to 64 fields in one operation. The token cancels the wait, but the write may still happen.</summary>
    public Task<ContentHash> SetAsync(IReadOnlyList<(string Field, Literal Value)> fields, CancellationToken cancel) =>
        Object.ApplyAsync(new RecordMessages.Set(Array.ConvertAll(ArgumentChecks.CopyNotNull(fields), one => Checked(one.Field, one.Value))), cancel);

    /// <summary>Removes 1 to 64 fields in one operation.</summary>
    public Task<ContentHash> RemoveAsync(params IReadOnlyList<string> fields) => RemoveAsync(fields, CancellationToken.None);

    /// <summary>Removes 1 to 64 fields in one operation. The token cancels the wait, but the write may still happen.</summary>
    public Task<ContentHash> RemoveAsync(IReadOnlyList<string> fields, CancellationToken cancel) =>
        Object.ApplyAsync(new RecordMessages.Remove(ArgumentChecks.CopyNotNull(fields)), cancel);

    /// <summary>Returns the value of a field; null if the field has no value or holds a nested object.</summary>
    public async Task<Literal?> ValueAsync(string field, Position? at = null, CancellationToken cancel = default) =>
        await FieldAsync(field, at, cancel).ConfigureAwait(false) is { } found ? found.Value : null;

    /// <summary>Returns all non-empty fields in ordinal order, each with the values of its concurrent writes.</summary>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<RecordField>> FieldsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<RecordField>>(new RecordMessages.GetFields(), at, cancel);

    /// <summary>Creates a nested object of any type from its create payload, stores it in the field, and returns its handle.</summary>
    public async Task<ObjectHandle> AddNestedAsync(string field, Literal.Map create, CancellationToken cancel = default)
    {
        var child = await Object.ApplyAsync(new RecordMessages.Add(ArgumentChecks.NotNull(field), ArgumentChecks.NotNull(create)), cancel)
            .ConfigureAwait(false);
        // The write has succeeded, so cancellation is ignored from this point on.
        return await Object.NestedAsync(child, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Returns a handle to the nested object in a field; null if the field holds no object.</summary>
    public async Task<ObjectHandle?> NestedAsync(string field, CancellationToken cancel = default)
    {
        var found = await FieldAsync(field, null, cancel).ConfigureAwait(false);
        return found?.Child is { } child ? await Object.NestedAsync(child, cancel).ConfigureAwait(false) : null;
    }

    private async Task<RecordField?> FieldAsync(string field, Position? at, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(field);
        return (await FieldsAsync(at, cancel).ConfigureAwait(false)).FirstOrDefault(f => f.Name == field);
    }

    private static (string, Literal) Checked(string field, Literal value) => (ArgumentChecks.NotNull(field), ArgumentChecks.NotNull(value));
}

using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Node;

/// <summary>A replicated record: fields that hold values or nested objects.</summary>
public sealed partial class RecordHandle(ObjectHandle handle) : TypedHandle<RecordDelta>(handle)
{
    /// <summary>The record as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public RecordHandle At(Position version) => new(Object.At(version));

    /// <summary>Writes a field.</summary>
    public Task<ContentHash> SetAsync(string field, Literal value, CancellationToken cancel = default) => SetAsync([(field, value)], cancel);

    /// <summary>Writes 1 to 64 fields, all by one operation.</summary>
    public Task<ContentHash> SetAsync(params IReadOnlyList<(string Field, Literal Value)> fields) => SetAsync(fields, CancellationToken.None);

    /// <summary>The same, with a token that ends the wait.</summary>
    public Task<ContentHash> SetAsync(IReadOnlyList<(string Field, Literal Value)> fields, CancellationToken cancel) =>
        Object.ApplyAsync(new RecordMessages.Set(Array.ConvertAll(Given.Items(fields), one => Checked(one.Field, one.Value))), cancel);

    /// <summary>Removes 1 to 64 fields, all by one operation.</summary>
    public Task<ContentHash> RemoveAsync(params IReadOnlyList<string> fields) => RemoveAsync(fields, CancellationToken.None);

    /// <summary>The same, with a token that ends the wait.</summary>
    public Task<ContentHash> RemoveAsync(IReadOnlyList<string> fields, CancellationToken cancel) =>
        Object.ApplyAsync(new RecordMessages.Remove(Given.Items(fields)), cancel);

    /// <summary>The value of a field; null if it has none, or holds a nested object.</summary>
    public async Task<Literal?> ValueAsync(string field, [Optional] Position? at, CancellationToken cancel) =>
        await FieldAsync(field, at, cancel).ConfigureAwait(false) is { } found ? found.Value : null;

    /// <summary>All fields that hold something, in ordinal order, with what concurrent writes say.</summary>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<RecordField>> FieldsAsync([Optional] Position? at, CancellationToken cancel) =>
        Object.AskAsync<IReadOnlyList<RecordField>>(new RecordMessages.GetFields(), at, cancel);

    /// <summary>Makes a nested object of any type from its create payload, which the field holds from then on.</summary>
    public async Task<ObjectHandle> AddNestedAsync(string field, Literal.Map create, CancellationToken cancel = default)
    {
        var child = await Object.ApplyAsync(new RecordMessages.Add(Given.NotNull(field), Given.NotNull(create)), cancel).ConfigureAwait(false);
        return await Object.NestedAsync(child, CancellationToken.None).ConfigureAwait(false);   // it is written, so the call is not cancelled any more
    }

    /// <summary>The nested object that a field holds; null if it holds none.</summary>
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

    private static (string, Literal) Checked(string field, Literal value) => (Given.NotNull(field), Given.NotNull(value));
}

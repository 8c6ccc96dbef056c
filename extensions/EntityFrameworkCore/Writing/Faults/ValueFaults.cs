using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Traces an unknown error to one written or stored value, on which the app's converter or getter throws.</summary>
/// <remarks>
/// The value must cause the same error before and after another value of its column has worked. So a converter whose service is down refuses nothing.
/// </remarks>
/// <param name="write">The row that has failed.</param>
/// <param name="table">Its table.</param>
/// <param name="db">A context without a transaction.</param>
/// <param name="error">The error of the attempt.</param>
internal sealed partial class ValueFaults(DeviceWrite write, RowTable table, DbContext db, Exception error)
{
    private readonly EntitySet _rows = EntitySet.Of(db, table.EntityType);
    private readonly RowLoader _loader = new(write, table, db);

    /// <summary>Returns null if no single value is at fault.</summary>
    public async Task<WriteRefusedException?> FindAsync()
    {
        foreach (var written in write.Change.Written)
        {
            if (table.FindColumn(written.Name) is not { Target: null } column || !column.Format.TryConvert(written.Value, out object? value)) continue;
            if (await IsAtFaultAsync(column.Path, () => value).ConfigureAwait(false)) return Refuse.Invalid(column);
        }
        return await HasStoredFaultAsync().ConfigureAwait(false) ? Refuse.CannotLoad(table) : null;
    }

    private async Task<bool> HasStoredFaultAsync()
    {
        if (write.IsAddition) return false;
        string? id = await write.Family.Keys.IdOfAsync(db, table, write.Scope, write.Change.Key, write.Cancel).ConfigureAwait(false);
        if (id is null || table.Ids.Split(id) is not { } key) return false;
        if (await _loader.TryLoadAsync(_rows, key).ConfigureAwait(false) is not { } row) return false;
        foreach (var path in ColumnPath.AllOf(table.EntityType))
        {
            if (await IsAtFaultAsync(path, () => path.ValueIn(row)).ConfigureAwait(false)) return true;
        }
        return false;
    }

    private async Task<bool> IsAtFaultAsync(ColumnPath path, Func<object?> read)
    {
        bool isAtFault = RepeatsError(path, read) && await WorksInAnyRowAsync(path).ConfigureAwait(false) && RepeatsError(path, read);
        if (isAtFault) LogRefused(write.Family.Log, error, path.Name, Model.Reject.Excerpt(write.Change.Key), write.Change.UserId);
        return isAtFault;
    }

    private bool RepeatsError(ColumnPath path, Func<object?> read)
    {
        var cause = error.GetBaseException();
        return ErrorOf(path, read)?.GetBaseException() is { } again && again.GetType() == cause.GetType() && again.Message == cause.Message;
    }

    private async Task<bool> WorksInAnyRowAsync(ColumnPath path)
    {
        foreach (object?[] key in await _rows.ReadKeysAsync(RowLoader.SamplesMax, write.Cancel).ConfigureAwait(false))
        {
            if (await _loader.TryLoadAsync(_rows, key).ConfigureAwait(false) is not { } row) continue;
            // An empty value proves nothing, because converters pass it through.
            if (ErrorOf(path, () => path.ValueIn(row)) is null && path.ValueIn(row) is not (null or "" or Array { Length: 0 })) return true;
        }
        return false;
    }

    private static Exception? ErrorOf(ColumnPath path, Func<object?> read)
    {
        try
        {
            if (read() is { } value && path.Property.GetTypeMapping().Converter is { } converter)
                converter.ConvertFromProvider(converter.ConvertToProvider(value));
            return null;
        }
        catch (Exception thrown) when (RowLoader.IsAboutValue(thrown))
        {
            return thrown;
        }
    }

    [LoggerMessage(137, LogLevel.Error, "{Column} of '{Key}' cannot be converted, so a write of user '{User}' is refused. HhsWrite has the write's values")]
    private static partial void LogRefused(ILogger log, Exception error, string column, string key, string? user);
}

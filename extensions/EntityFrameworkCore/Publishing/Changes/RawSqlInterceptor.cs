using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Hhs.EntityFrameworkCore;

/// <summary>Tells <see cref="ChangeInterceptor"/> of the commands that change rows within a transaction, and bypass the change tracker.</summary>
internal sealed class RawSqlInterceptor(ChangeInterceptor changes) : DbCommandInterceptor
{
    public override int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result)
    {
        bool isRaw = eventData.CommandSource is CommandSource.ExecuteUpdate or CommandSource.ExecuteDelete or CommandSource.ExecuteSqlRaw;
        if (isRaw && result > 0 && command.Transaction is { } transaction) changes.NoteRawSql(transaction, command.CommandText);
        return result;
    }

    public override ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(NonQueryExecuted(command, eventData, result));
}

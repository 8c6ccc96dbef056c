using System.Globalization;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Controls the sync of one family of rows. Get it from dependency injection, with the family's name as the key if you have several.</summary>
public sealed class RowSync
{
    private readonly RowFamily _family;

    internal RowSync(RowFamily family) => _family = family;

    /// <summary>Compares all scopes that have a connected device with the tables now, and publishes the differences.</summary>
    /// <remarks>Call it after raw SQL or <c>ExecuteUpdate</c>, if devices should not wait for the next regular comparison.</remarks>
    /// <param name="cancel">Cancels the wait.</param>
    public Task RefreshAsync(CancellationToken cancel = default) => _family.Comparer.CompareOpenAsync(cancel);

    /// <summary>Compares one scope with the tables now, and publishes the differences.</summary>
    /// <param name="scope">The scope's id.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The value is not a scope of this family.</exception>
    public Task RefreshAsync(string scope, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(scope);
        if (!_family.IsScope(scope)) throw new ArgumentException($"'{scope}' is not a scope of '{_family.Name}'", nameof(scope));
        return _family.Comparer.CompareAsync(scope, cancel);
    }

    /// <inheritdoc cref="RefreshAsync(string, CancellationToken)"/>
    public Task RefreshAsync(long scope, CancellationToken cancel = default) => RefreshAsync(scope.ToString(CultureInfo.InvariantCulture), cancel);

    /// <inheritdoc cref="RefreshAsync(string, CancellationToken)"/>
    public Task RefreshAsync(Guid scope, CancellationToken cancel = default) => RefreshAsync(scope.ToString(), cancel);

    /// <summary>Returns whether the sync is paused because the tables were restored from an older copy, and the saved writes that they have lost.</summary>
    /// <remarks>It first checks all maps, which loads them. So use it after a restore, and the health check for monitoring.</remarks>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<RestoreReport> RestoreReportAsync(CancellationToken cancel = default) => Restore.ReportAsync(cancel);

    /// <summary>Ends the pause after a restore, on all instances. Devices then get the restored rows, and their waiting writes are applied.</summary>
    /// <remarks>The lost writes are not applied again. They stay in the report, so that you can enter them yourself.</remarks>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The report is not complete yet. The message says why.</exception>
    public Task ResumeAsync(CancellationToken cancel = default) => Restore.ResumeAsync(cancel);

    private RestoreControl Restore => _family.Services.GetRequiredKeyedService<RestoreControl>(_family.Name);
}

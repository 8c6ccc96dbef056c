using System.Globalization;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Controls the sync of rows. Get it from dependency injection: it covers all families, or only one if you pass its name as the key.</summary>
public sealed class RowSync
{
    private readonly RowFamily[] _families;

    internal RowSync(params IEnumerable<RowFamily> families) => _families = [.. families];

    /// <summary>Compares all scopes that have a connected device with the tables now, and publishes the differences.</summary>
    /// <remarks>Call it after raw SQL or <c>ExecuteUpdate</c>, if devices should not wait for the next regular comparison.</remarks>
    /// <param name="cancel">Cancels the wait.</param>
    public Task RefreshAsync(CancellationToken cancel = default) => Task.WhenAll(_families.Select(family => family.Comparer.CompareOpenAsync(cancel)));

    /// <summary>Compares one scope with the tables now, and publishes the differences. It does so in each family whose scopes can have this id.</summary>
    /// <param name="scope">The scope's id.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The value is not a scope of any family.</exception>
    public Task RefreshAsync(string scope, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(scope);
        var fitting = Array.FindAll(_families, family => family.IsScope(scope));
        if (fitting.Length > 0) return Task.WhenAll(fitting.Select(family => family.Comparer.CompareAsync(scope, cancel)));
        throw new ArgumentException($"'{scope}' is not a scope of {string.Join(" or ", _families.Select(family => $"'{family.Name}'"))}", nameof(scope));
    }

    /// <inheritdoc cref="RefreshAsync(string, CancellationToken)"/>
    public Task RefreshAsync(long scope, CancellationToken cancel = default) => RefreshAsync(scope.ToString(CultureInfo.InvariantCulture), cancel);

    /// <inheritdoc cref="RefreshAsync(string, CancellationToken)"/>
    public Task RefreshAsync(Guid scope, CancellationToken cancel = default) => RefreshAsync(scope.ToString(), cancel);

    /// <summary>Returns whether the sync is paused because the tables were restored from an older copy, and the saved writes that they have lost.</summary>
    /// <remarks>
    /// It first checks all maps, which loads them. So use it after a restore, and the health check for monitoring.
    /// The report of several families is paused if any of them is, and complete if all are.
    /// </remarks>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<RestoreReport> RestoreReportAsync(CancellationToken cancel = default)
    {
        var reports = await Task.WhenAll(_families.Select(family => RestoreOf(family).ReportAsync(cancel))).ConfigureAwait(false);
        return RestoreReports.Combine([.. _families.Select(family => family.Name).Zip(reports)]);
    }

    /// <summary>Ends the pause after a restore, on all instances. Devices then get the restored rows, and their waiting writes are applied.</summary>
    /// <remarks>The lost writes are not applied again. They stay in the report, so that you can enter them yourself.</remarks>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">A family's report is not complete yet. The message says why. The other families are resumed.</exception>
    public Task ResumeAsync(CancellationToken cancel = default) => Task.WhenAll(_families.Select(family => RestoreOf(family).ResumeAsync(cancel)));

    private static RestoreControl RestoreOf(RowFamily family) => family.Services.GetRequiredKeyedService<RestoreControl>(family.Name);
}

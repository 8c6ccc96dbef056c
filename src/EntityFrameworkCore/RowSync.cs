using System.Globalization;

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
}

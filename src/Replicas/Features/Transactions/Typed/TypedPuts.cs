using System.Runtime.CompilerServices;
using Hhs.Actors.Spaces;

namespace Hhs.Replicas;

/// <summary>Compares the puts of one transaction with the stored items, by means of the app's classes.</summary>
/// <remarks>It is no field of the transaction, because serializers copy all fields, and only this process needs it.</remarks>
internal sealed class TypedPuts
{
    private static readonly ConditionalWeakTable<Transaction, TypedPuts> All = [];
    private bool _omitsDefaults, _hasOmitted;

    /// <summary>A warning for the developer. It may be set as late as the transaction is written.</summary>
    public string? Warning { get; set; }

    public static TypedPuts Of(Transaction transaction) => All.GetValue(transaction, _ => new());

    /// <summary>Returns the item to write in place of a stored one.</summary>
    public StoredItem Fit<T>(ItemSerializer<T> format, StoredItem stored, StoredItem written) where T : notnull
    {
        var fitted = format.Untouched.Restore(stored, written);
        Warning ??= format.Counters.WarningFor(stored, fitted);
        if (format.Untouched.WithDefaults(fitted) is not { } complete) return fitted;
        _hasOmitted |= _omitsDefaults;
        return _omitsDefaults ? fitted : complete;
    }

    /// <summary>Returns the refusal that <see cref="SubmitAsync"/> would throw, or null.</summary>
    public async Task<SpaceRefusal?> ForeseeAsync(Func<Task<SpaceRefusal?>> foresee)
    {
        _omitsDefaults = true;
        var first = await foresee().ConfigureAwait(false);
        if (first is null || !_hasOmitted) return first;
        _omitsDefaults = false;
        return await foresee().ConfigureAwait(false) is null ? null : first;
    }

    /// <summary>Submits the transaction without untouched defaults, and with them if it is refused. Throws the first refusal if both fail.</summary>
    public async Task<TResult> SubmitAsync<TResult>(Func<Task<TResult>> submit)
    {
        try
        {
            _omitsDefaults = true;
            return await submit().ConfigureAwait(false);
        }
        catch (TransactionRefusedException first) when (_hasOmitted)
        {
            _omitsDefaults = false;
            return await RefusedWrites.TryOtherAsync(first, submit()).ConfigureAwait(false);
        }
    }
}

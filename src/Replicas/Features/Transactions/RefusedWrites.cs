using Hhs.Actors.Spaces;

namespace Hhs.Replicas;

internal static class RefusedWrites
{
    /// <summary>Awaits another form of a refused write. If that is refused too, throws the first refusal, which is about the user's own change.</summary>
    public static async Task<TResult> TryOtherAsync<TResult>(TransactionRefusedException first, Task<TResult> other)
    {
        try
        {
            return await other.ConfigureAwait(false);
        }
        catch (TransactionRefusedException)
        {
            throw first;
        }
    }
}

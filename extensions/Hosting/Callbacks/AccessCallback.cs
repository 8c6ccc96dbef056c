using System.Security.Claims;
using Hhs.Actors.Collections;

namespace Hhs.Hosting;

/// <summary>Wraps the callback that an app passes to <c>MapHhs</c> to decide a user's access to a collection.</summary>
internal sealed class AccessCallback(Delegate callback)
{
    private readonly AppCallback<Access> _callback = AppCallback<Access>.HasResultType(callback)
        ? new(callback, typeof(ClaimsPrincipal), typeof(string))
        : throw new ArgumentException($"the callback returns {callback.Method.ReturnType.Name}: it has to return Access or Task<Access>", nameof(callback));

    /// <summary>Calls the callback for a user and a collection. Throws the callback's exception, or a <see cref="TimeoutException"/>.</summary>
    public async Task<Access> GetAccessAsync(ClaimsPrincipal user, string name, CallbackScope scope)
    {
        var access = await scope.RunAsync((provider, cancel) => _callback.CallAsync(provider, [user, name, cancel])).ConfigureAwait(false);
        return Enum.IsDefined(access) ? access : throw new InvalidOperationException($"the callback returned {access}, which is not a valid Access value");
    }
}

using System.Security.Claims;
using Hhs.Actors.Collections;

namespace Hhs.Hosting;

/// <summary>Calls the app's callbacks, one at a time, with shared services. A call throws the app's exception, or a <see cref="TimeoutException"/>.</summary>
internal interface IAppScope : IAsyncDisposable
{
    Task<Access> GetAccessAsync(ClaimsPrincipal user, string name);

    /// <summary>Returns the whole names of the family's collections that a user's devices should hold.</summary>
    Task<List<string>> GetKeptNamesAsync(ClaimsPrincipal user, ServedName family);
}

using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A user in the app's own database, which a restore of the server does not affect.</summary>
internal sealed class AppUser(string name)
{
    private readonly Dictionary<string, Access> _access = [];

    public string Name => name;

    public ContentHash Id { get; } = HhsUsers.HashOf(name);

    public List<SimulatedDevice> Devices { get; } = [];

    /// <summary>The names that the app's <c>Keep</c> returns.</summary>
    public SortedSet<string> Kept { get; } = new(StringComparer.Ordinal);

    /// <summary>Counts the events that can change the user's rights, so that a check can tell whether another one has interfered.</summary>
    public int Changes { get; set; }

    public Access AccessTo(string collection) => _access.GetValueOrDefault(collection, Access.Write);

    public void SetAccess(string collection, Access access) => _access[collection] = access;
}

/// <summary>One login of a user. The app can give it less access than the user has, as it would for a role in the claims.</summary>
internal sealed class AppLogin(AppUser user, int number, DateTimeOffset issued)
{
    public AppUser User => user;

    public DateTimeOffset Issued => issued;

    public ClaimsPrincipal Claims { get; } = new(new ClaimsIdentity([new Claim(NumberClaim, $"{number}")], "simulated"));

    public Access Limit { get; set; } = Access.Write;

    /// <summary>True if a revocation of this login has completed.</summary>
    public bool IsRevoked { get; set; }

    /// <summary>Returns the result of the app's access callback, which knows nothing of revocations.</summary>
    public Access AccessTo(string collection) => (Access)Math.Min((int)Limit, (int)user.AccessTo(collection));

    public const string NumberClaim = "login";
}

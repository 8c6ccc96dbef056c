using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Refuses an app's reads and writes while the server's last answer says that the store's user is not logged in.</summary>
/// <remarks>
/// Calls are refused if another user is logged in. If no user is logged in, they are refused only when the app requires a login.
/// The event loop reports the server's answers, and any thread may check. The last answer is stored, so an offline restart does not lift a refusal.
/// An outage says nothing about the login. So it is not stored, and refuses calls only until the server has named the user in this run.
/// The peer's own work is exempt, because syncing and signing out must still read the store.
/// </remarks>
internal sealed class LoginGuard(IJournal journal, bool requireLogin, bool isConfirmed = false)
{
    private readonly AsyncLocal<bool> _isExempt = new();
    private volatile string _user = journal.TryGetSetting(Key, out var stored) ? Encoding.UTF8.GetString(stored.Span) : Own;
    private volatile bool _isConfirmed = isConfirmed;
    private volatile string? _checkFailure;   // The outage or other page that refuses the calls now.

    /// <summary>Whether the server has named the store's user in this run.</summary>
    public bool IsConfirmed => _isConfirmed;

    /// <summary>Whether an outage refuses the calls, so that it must be told apart from a missing network.</summary>
    public bool NeedsConfirmation => requireLogin && !_isConfirmed;

    /// <summary>The reason why the app's calls are refused; null if they are allowed.</summary>
    public string? Refusal => _user switch
    {
        Other => "another user is logged in, and this store belongs to the first one",
        _ when _checkFailure is { } why => $"your login cannot be checked at the server: {why}",
        Nobody when requireLogin => "nobody is logged in: log in first",
        _ => null,
    };

    /// <summary>
    /// Exempts the rest of the calling async method, and all tasks that it starts, from the login check. <c>ThrowIfRefused</c> then never throws for them.
    /// </summary>
    public void ExemptCurrentTask() => _isExempt.Value = true;

    /// <summary>
    /// Throws if the app's reads and writes are blocked because the store's owner is not logged in.
    /// It never throws in a task that has called <c>ExemptCurrentTask</c>.
    /// </summary>
    /// <exception cref="HhsException">The app's calls are refused.</exception>
    public void ThrowIfRefused()
    {
        if (Refusal is { } why && !_isExempt.Value) throw new HhsException(new(RejectCode.Declined, why));
    }

    /// <summary>Records whether the user that the server reports is the owner of the store.</summary>
    public void OnUser(bool isOwn)
    {
        Set(isOwn ? Own : Other);
        _isConfirmed = isOwn;
        _checkFailure = null;
    }

    /// <summary>Records the result of a request that has named no user.</summary>
    public void OnNoUser(LoginAnswer answer)
    {
        if (!requireLogin) return;
        bool endsLogin = answer.Outcome is LoginOutcome.NotLoggedIn or LoginOutcome.OtherPage;
        if (endsLogin && _user == Own) Set(Nobody);
        _checkFailure = answer.Outcome switch
        {
            LoginOutcome.OtherPage => answer.Why,
            LoginOutcome.Outage when !_isConfirmed => answer.Why,
            _ => null,
        };
    }

    // Remembers and persists who is logged in: the store's owner, another user, or nobody.
    // If the store is full, the value is not persisted, but still applies until the app exits.
    private void Set(string user)
    {
        if (user == _user) return;
        _user = user;
        OpenObjects.TryStore(() => journal.PutSetting(Key, Encoding.UTF8.GetBytes(user)));
    }

    private const string Key = LoginDeviceKeys.LastUser;
    private const string Own = "own", Other = "other", Nobody = "nobody";
}

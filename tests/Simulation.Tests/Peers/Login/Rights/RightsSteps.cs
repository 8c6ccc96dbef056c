using Hhs.Actors.Collections;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Carries out the steps that change a user's rights, logins or devices.</summary>
internal sealed class RightsSteps(ServerWorld world, SimulatedDevice device, Random random, StepTimer timer)
{
    private AppUser User => device.User;

    /// <summary>Returns the change that a step makes, or null if the step is not about rights.</summary>
    public Action? Find(string step) => step switch
    {
        "retire" => SignOutCopy,
        "demote" => () => Demote(DrawLowerAccess()),
        "wipe" => Wipe,
        WeakLogin => LogInWithLessAccess,
        LimitLogin => LimitPresentLogin,
        "new-login" => device.LogIn,
        RetireAndDemote => RetireAndDemoteOffline,
        Revoke => RevokeUser,
        SignOut => TrySignOut,
        Visit => ConnectVisitor,
        Keep => ChangeKeptNames,
        "deny-note" => DenyNote,
        _ => null,
    };

    public string DrawNote() => KeptNotes.Names[random.Next(KeptNotes.Names.Length)];

    private Access DrawLowerAccess() => random.Next(2) == 0 ? Access.Read : Access.None;

    private void SignOutCopy()
    {
        device.WasRetired = true;
        world.App.SignOutCopyOf(device);
    }

    private void Demote(Access lowered) => timer.Temporarily(isOn => SetAccess(isOn ? lowered : Access.Write));

    private void SetAccess(Access access)
    {
        world.Clock.Trace($"the app gives {User.Name} {access}");
        User.SetAccess(ServerWorld.CollectionName, access);
        foreach (var each in User.Devices) each.WasDemoted = true;
        world.App.Refresh(User);
    }

    private void Wipe()
    {
        world.Options.WipeOnLostAccess = true;
        Demote(Access.None);
    }

    // The server learns of the lower access only when the device connects.
    private void LogInWithLessAccess() => timer.Temporarily(isOn =>
    {
        if (isOn) LowerLogin(device.LogIn);
        else device.LogIn();
    });

    private void LimitPresentLogin()
    {
        var login = device.Login;
        timer.Temporarily(isOn =>
        {
            login.Limit = Access.Write;
            if (isOn) LowerLogin(() => world.App.Refresh(User));
            else world.App.Refresh(User);
        });
    }

    private void LowerLogin(Action tellServer) => world.Siblings.Watch(device, () =>
    {
        tellServer();
        (device.Login.Limit, device.WasDemoted) = (DrawLowerAccess(), true);
        world.Clock.Trace($"the app gives the login of {device.Name} {device.Login.Limit}");
        MarkKeysAsRetired();
    });

    // The device gets a permit to replay, but its user loses the right, and regains it, before the device hears of either.
    private void RetireAndDemoteOffline()
    {
        device.SetOffline(true);
        SignOutCopy();
        timer.After(0.5, () => SetAccess(DrawLowerAccess()));
        timer.After(1.5, () => SetAccess(Access.Write));
        timer.After(2, () => device.SetOffline(false));
    }

    private void RevokeUser()
    {
        foreach (var each in User.Devices) each.WasDemoted = true;
        world.App.Revoke(User, pause: TimeSpan.FromSeconds(2 * random.NextDouble()));
    }

    // The first attempts race with unsaved writes, which must prevent the sign-out.
    private void TrySignOut()
    {
        MarkKeysAsRetired();
        foreach (double seconds in (double[])[0, 1]) timer.After(seconds, device.TrySignOut);
    }

    // The visitor is one device too many. It replaces a device that is offline, and is refused if all are connected.
    private void ConnectVisitor()
    {
        var visitor = world.Visitor!;
        foreach (var each in visitor.User.Devices) each.WasRetired = true;
        timer.Temporarily(isOn => visitor.SetOffline(!isOn));
    }

    private void ChangeKeptNames()
    {
        world.Notes.ToggleKept(User, DrawNote());
        world.App.Refresh(User);
    }

    private void DenyNote()
    {
        var (name, lowered) = (DrawNote(), DrawLowerAccess());
        timer.Temporarily(isOn =>
        {
            world.Notes.SetAccess(User, name, isOn ? lowered : Access.Write);
            world.App.Refresh(User);
        });
    }

    private void MarkKeysAsRetired() => User.Devices.ForEach(each => each.WasRetired = true);

    public const string WeakLogin = "weak-login", LimitLogin = "limit-login", RetireAndDemote = "retire-and-demote";
    public const string Revoke = "revoke", SignOut = "sign-out", Visit = "visit", Keep = "keep";

    /// <summary>The steps that only the plans with several devices for each user have.</summary>
    public static readonly string[] OfSeveralDevices = [WeakLogin, LimitLogin, "new-login", RetireAndDemote, Revoke, SignOut, Visit, Keep, "deny-note"];
}

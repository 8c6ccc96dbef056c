using System.Security.Claims;
using Hhs.Hosting;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;

namespace FieldService;

/// <summary>The endpoints that need a connection: the login, the office's reports, and erasing.</summary>
internal static class Api
{
    public static void MapApi(this WebApplication app)
    {
        app.MapPost("/api/login", LogInAsync);
        app.MapPost("/api/logout", (SignInManager<IdentityUser> signIn) => signIn.SignOutAsync());
        app.MapGet("/api/demo", (IConfiguration settings) => new { Password = settings["DemoPassword"] });

        var reports = app.MapGroup("/api").RequireAuthorization(policy => policy.RequireRole(Roles.Dispatcher, Roles.Admin));
        reports.MapGet("/invoices", (Db db) => db.Invoices.OrderByDescending(invoice => invoice.Id).Take(RowsMax).ToListAsync());
        reports.MapGet("/audit", (Db db) => db.Audit.OrderByDescending(row => row.Id).Take(RowsMax).ToListAsync());

        var admin = app.MapGroup("/api").RequireAuthorization(policy => policy.RequireRole(Roles.Admin));
        admin.MapGet("/devices", DevicesAsync);
        admin.MapDelete("/customers/{id}", EraseAsync);
    }

    private static async Task<IResult> LogInAsync(Login login, SignInManager<IdentityUser> signIn)
    {
        if (await signIn.UserManager.FindByNameAsync(login.Name ?? "") is not { } user) return Results.Unauthorized();
        var result = await signIn.PasswordSignInAsync(user, login.Password ?? "", isPersistent: true, lockoutOnFailure: true);
        return result.Succeeded ? Results.Ok(new { user.Id, Role = (await signIn.UserManager.GetRolesAsync(user)).Single() }) : Results.Unauthorized();
    }

    private static async IAsyncEnumerable<object> DevicesAsync(Db db, HhsUsers users)
    {
        foreach (string userId in await db.Users.OrderBy(user => user.UserName).Select(user => user.Id).ToListAsync())
        {
            foreach (var device in await users.DevicesAsync(userId))
                yield return new { userId, device.IsConnected, device.LastSeen, device.Behind, device.ObsoleteCopies };
        }
    }

    private static async Task<IResult> EraseAsync(string id, ClaimsPrincipal user, SyncedData data, Office office, IHostApplicationLifetime host)
    {
        if (await data.Customers.GetAsync(id) is null) return Results.NotFound();
        await office.EraseAsync(id, user.Id(), host.ApplicationStopping);   // It goes on if the admin closes the page.
        return Results.NoContent();
    }

    private sealed record Login(string? Name, string? Password);

    private const int RowsMax = 200;
}

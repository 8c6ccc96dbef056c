using System.Security.Claims;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore;

/// <summary>A device's change of one item. The scope and the user are verified, and the key and the values are hostile.</summary>
internal sealed record DeviceWrite(RowFamily Family, string Scope, Change<JsonObject> Change, ClaimsPrincipal User, CancellationToken Cancel);

/// <summary>Ends a write's transaction. The message is the reason for the user, so it must reveal nothing about rows outside her scope.</summary>
internal sealed class WriteRefusedException(string reason) : Exception(reason);

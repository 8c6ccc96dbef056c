using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace Hhs.Actors.Tests.Journal.Postgres;

/// <summary>An error as PgBouncer sends it: always with the code 08P01, and without PostgreSQL's file and routine.</summary>
/// <param name="Words">Its message.</param>
/// <param name="IsAfterLogin">Whether it answers the first query. PgBouncer lets clients in without a server once it has seen one.</param>
internal sealed record PoolerError(string Words, bool IsAfterLogin = false)
{
    /// <summary>Tells a client that has just connected without TLS, and hangs up.</summary>
    public async Task TellAsync(TcpClient client)
    {
        using var owned = client;
        var stream = client.GetStream();
        byte[] heard = new byte[1 << 16];
        try
        {
            await stream.ReadAtLeastAsync(heard, 1);
            if (IsAfterLogin)
            {
                byte[] welcome =
                [
                    .. Message('R', "\0\0\0\0"), .. Message('S', "server_version\015.0\0"), .. Message('S', "integer_datetimes\0on\0"),
                    .. Message('K', "12345678"), .. Message('Z', "I"),
                ];
                await stream.WriteAsync(welcome);
                await stream.ReadAtLeastAsync(heard, 1);
            }
            await stream.WriteAsync(Message('E', $"SFATAL\0C08P01\0M{Words}\0\0"));
            client.Client.Shutdown(SocketShutdown.Send);
            await stream.CopyToAsync(Stream.Null);   // unread bytes would reset the connection, and take the error along
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            // The client has gone.
        }
    }

    private static byte[] Message(char kind, string body)
    {
        byte[] message = [(byte)kind, 0, 0, 0, 0, .. Encoding.ASCII.GetBytes(body)];
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), message.Length - 1);
        return message;
    }
}
